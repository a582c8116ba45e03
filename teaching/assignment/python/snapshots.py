"""Your part of the bank: complete the three methods. Each runs to its end before the next starts."""


class Snapshots:
    """Takes this branch's part in snapshots.

    self.branch.balance                  the branch's money, in dollars
    self.branch.others                   the names of the other branches
    self.branch.send_marker(to, id)      sends a marker to another branch
    self.branch.finish(id, balance, in_flight)
                                         hands in the result: the recorded balance, and a dict
                                         with the money that was in flight from every other
                                         branch, even if it's 0
    """

    def __init__(self, branch):
        self.branch = branch

    def start(self, id):
        """The controller wants this branch to start snapshot id."""

    def marker_arrived(self, id, sender):
        """A marker for snapshot id has arrived from another branch."""

    def money_arrived(self, amount, sender):
        """Money has arrived from another branch, and has been added to the balance."""
