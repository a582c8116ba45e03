"""A solution of the bank assignment, with one connection for each pair of branches.

python3 bank.py MISTAKE branch NAME PORT INTERVAL
python3 bank.py MISTAKE controller TOTAL FILE

MISTAKE is "none", or the name of a mistake to make.
"""

import random
import socket
import sys
import threading
import time

MISTAKE, ROLE, *ARGUMENTS = sys.argv[1:]
INIT, TRANSFER, INIT_SNAPSHOT, MARKER, RETRIEVE, RETURN = range(1, 7)


def wrong(mistake):
    return MISTAKE == mistake


# ---------------------------------------------------------------- messages


def varint(number):
    head = b""
    while number > 127:
        head += bytes([number & 127 | 128])
        number >>= 7
    return head + bytes([number])


def encode(number, value):
    """A field of a message in Protocol Buffers; value is a number, a text, or a list of fields."""
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else b"".join(encode(*field) for field in value)
    return varint(number << 3 | 2) + varint(len(data)) + data


def read_varint(read):
    number = shift = 0
    while True:
        byte = read(1)[0]
        number |= (byte & 127) << shift
        shift += 7
        if byte < 128:
            return number


def decode(data):
    """[(number, value)], where value is a number or bytes"""
    fields, at = [], 0

    def read(length):
        nonlocal at
        at += length
        return data[at - length : at]

    while at < len(data):
        tag = read_varint(read)
        value = read_varint(read)
        fields.append((tag >> 3, read(value) if tag & 7 == 2 else value))
    return fields


class Connection:
    """Sends from a thread of its own, so that a sender never waits."""

    def __init__(self, connected):
        self.socket = connected
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = connected.makefile("rb")
        self.waiting, self.ready = [], threading.Condition()
        threading.Thread(target=self.write, daemon=True).start()

    def write(self):
        while True:
            with self.ready:
                self.ready.wait_for(lambda: self.waiting)
                data = self.waiting.pop(0)
            self.socket.sendall(data)

    def send_bytes(self, data):
        with self.ready:
            self.waiting.append(data)
            self.ready.notify()

    def send(self, kind, fields):
        message = encode(kind, fields)
        self.send_bytes(varint(len(message)) + message)

    def read(self, length):
        data = self.file.read(length)
        if len(data) < length:
            sys.exit()
        return data

    def receive(self):
        if wrong("recv-is-a-message"):
            data = self.socket.recv(65536) or sys.exit()
            return decode(data[1 : 1 + data[0]])[0]
        return decode(self.read(read_varint(self.read)))[0]


# ------------------------------------------------------------------ branch


class Part:
    """This branch's part of a snapshot."""

    def __init__(self, balance, senders):
        self.balance = balance
        self.open = set(senders)
        self.channels = {sender: 0 for sender in senders}
        self.list = []
        self.is_recording = True


class Branch:
    def __init__(self, name, port, interval):
        self.name, self.interval = name, int(interval) / 1000
        self.balance = self.opening = 0
        self.peers, self.parts = {}, {}
        self.started = threading.Event()
        self.lock = threading.RLock()
        self.changed = threading.Condition(self.lock)
        server = socket.create_server(("", int(port)), backlog=100)
        controller = Connection(server.accept()[0])
        threading.Thread(target=self.accept, args=(server,), daemon=True).start()
        while True:
            self.command(controller, *controller.receive())

    def accept(self, server):
        while True:
            peer = Connection(server.accept()[0])
            name = peer.file.readline().decode().strip()
            if wrong("buffers-after-name"):
                peer.file = peer.socket.makefile("rb")
            self.add(name, peer)

    def add(self, name, peer):
        with self.changed:
            self.peers[name] = peer
            self.changed.notify_all()
        threading.Thread(target=self.listen, args=(name, peer), daemon=True).start()

    def command(self, controller, kind, body):
        fields = decode(body)
        if kind == INIT:
            self.start(fields)
        elif kind == INIT_SNAPSHOT:
            self.started.wait()
            with self.lock:
                self.record(dict(fields).get(1, 0))
        elif kind == RETRIEVE and wrong("crashes") and (1, 2) in fields:
            sys.exit("no more snapshots")
        elif kind == RETRIEVE:
            controller.send(RETURN, [(1, self.part(dict(fields).get(1, 0)))])

    def start(self, fields):
        with self.changed:
            opening = next(value for number, value in fields if number == 1)
            self.opening = opening
            self.balance = opening if wrong("init-overwrites") else self.balance + opening
        branches = [dict(decode(value)) for number, value in fields if number == 2]
        for branch in branches:
            name = branch[1].decode()
            if name > self.name:
                peer = Connection(socket.create_connection((branch[2].decode(), branch[3])))
                peer.send_bytes(self.name.encode() + b"\n")
                self.add(name, peer)
        with self.changed:
            self.changed.wait_for(lambda: len(self.peers) == len(branches) - 1)
        self.started.set()
        threading.Thread(target=self.pay, daemon=True).start()

    def pay(self):
        while not wrong("no-transfers"):
            time.sleep(random.uniform(0, 2 * self.interval))
            amount = random.randint(self.opening // 100, self.opening // 20)
            if wrong("zero-is-unrecorded"):
                amount = max(1, self.balance)
            with self.lock:
                peer = random.choice(list(self.peers.values()))
                if self.balance < amount:
                    continue
                if not wrong("sends-before-subtracting"):
                    self.change(-amount)
                if not wrong("delays-money-only"):
                    peer.send(TRANSFER, [(1, amount)])
            if wrong("delays-money-only"):
                time.sleep(0.1)
                peer.send(TRANSFER, [(1, amount)])
            if wrong("sends-before-subtracting"):
                time.sleep(0.1)
                with self.lock:
                    self.change(-amount)

    def change(self, amount):
        balance = self.balance
        if wrong("no-lock"):
            self.lock.release()
            time.sleep(0.005)
            self.lock.acquire()
        self.balance = balance + amount

    def apply(self, amount):
        with self.lock:
            self.change(amount)

    def listen(self, name, peer):
        if not wrong("init-overwrites"):
            self.started.wait()
        while True:
            kind, body = peer.receive()
            value = dict(decode(body)).get(1, 0)
            with self.changed:
                if kind == MARKER:
                    self.marker(name, value)
                elif wrong("applies-later"):
                    self.record_money(name, value)
                    threading.Timer(0.15, self.apply, [value]).start()
                else:
                    self.record_money(name, value)
                    self.change(value)
                self.changed.notify_all()

    def record_money(self, sender, amount):
        for part in self.parts.values():
            if part.is_recording and (sender in part.open or wrong("never-stops-recording")):
                part.channels[sender] += amount
                part.list.append(amount)

    def record(self, snapshot):
        part = Part(self.balance, self.peers)
        if wrong("no-recording"):
            part.open = set()
        if wrong("records-late"):
            part.is_recording = False
            threading.Timer(0.15, setattr, [part, "is_recording", True]).start()
        self.parts[snapshot] = part
        for peer in self.peers.values():
            if not wrong("polls"):
                peer.send(MARKER, [(1, 0 if wrong("no-snapshot-id") else snapshot)])

    def marker(self, sender, snapshot):
        if wrong("no-snapshot-id"):
            snapshot = max(self.parts, default=0) + (not self.parts or not self.last().open)
        part = self.parts.get(snapshot)
        if part is None or wrong("zero-is-unrecorded") and part.balance == 0:
            self.record(snapshot)
            part = self.parts[snapshot]
            if wrong("needs-a-second-marker") and len(self.peers) == 1:
                return
        part.open.discard(sender)
        if wrong("one-channel-per-address"):
            part.open.clear()
        if wrong("expects-two-markers") and len(part.channels) - len(part.open) == 2:
            part.open.clear()

    def last(self):
        return self.parts[max(self.parts)]

    def part(self, snapshot):
        with self.changed:
            if wrong("polls"):
                return [(1, snapshot), (2, self.balance)]
            self.changed.wait_for(lambda: snapshot in self.parts)
            part = self.parts[snapshot]
            expected = 2 if wrong("expects-two-markers") else 0
            if not wrong("does-not-wait"):
                self.changed.wait_for(lambda: not part.open and len(part.channels) >= expected)
            balance = self.balance if wrong("returns-current-balance") else part.balance
            amounts = [part.channels[sender] for sender in sorted(part.channels)]
            if wrong("one-list-for-all-channels"):
                amounts = part.list + [0] * len(self.peers)
            return [(1, snapshot), (2, balance)] + [(3, amount) for amount in amounts]


# -------------------------------------------------------------- controller


def control(total, file):
    branches = [line.split() for line in open(file) if line.strip()]
    connections = [
        Connection(socket.create_connection((host, int(port)))) for _, host, port in branches
    ]
    members = [(2, [(1, name), (2, host), (3, int(port))]) for name, host, port in branches]
    for connection in connections:
        connection.send(INIT, [(1, int(total) // len(branches))] + members)
        if wrong("init-overwrites"):
            time.sleep(2)
    time.sleep(0.5)
    for snapshot in range(1, 6 if wrong("ends") else 1000):
        time.sleep(0.1)
        random.choice(connections).send(INIT_SNAPSHOT, [(1, snapshot)])
        if wrong("does-not-wait") or wrong("recv-is-a-message"):
            time.sleep(0.1)
        print("snapshot_id:", snapshot)
        for connection in connections:
            connection.send(RETRIEVE, [(1, snapshot)])
        for (name, _, _), connection in zip(branches, connections):
            fields = decode(dict(decode(connection.receive()[1]))[1])
            amounts = [value for number, value in fields if number == 3]
            others = [other for other, _, _ in branches if other != name]
            channels = [f", {other}->{name}: {amount}" for other, amount in zip(others, amounts)]
            print(f"{name}: {dict(fields).get(2, 0)}" + "".join(channels), flush=True)
    for connection in connections:
        connection.socket.shutdown(socket.SHUT_RDWR)  # The branches end first.
    time.sleep(1)


if ROLE == "branch":
    Branch(*ARGUMENTS)
else:
    control(*ARGUMENTS)
