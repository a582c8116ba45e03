#!/usr/bin/env python3
"""A small bank to grade. MistakesIT lists the variants and their right verdicts.
bank.py VARIANT[,VARIANT] branch NAME PORT INTERVAL_MS | bank.py VARIANT[,VARIANT] controller TOTAL FILE"""
import json, os, random, socket, sys, threading, time

V = set(sys.argv[1].split(","))                      # "right" changes nothing


def varint(n):
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)


def number(source):
    byte = next(source)
    return byte if byte < 128 else byte & 127 | number(source) << 7


def field(n, value):
    return varint(n << 3) + varint(value) if isinstance(value, int) else varint(n << 3 | 2) + varint(len(value)) + value


def parse(data):
    source = iter(data)
    return [(tag >> 3, bytes([next(source) for _ in range(number(source))]) if tag & 7 else number(source)) for tag in source]


def send(link, kind, body):
    frame = json.dumps([kind, body.hex()]).encode() if "json" in V else field(kind, body)
    link.sendall(varint(len(frame)) + frame + b"\0" * ("suffix" in V))


def messages(link):
    while V & {"onerecv", "suffix"} and (data := link.recv(4096)):   # takes one recv for one message
        if "onerecv" in V or len(data) > 1 and len(data) == data[0] + 2:   # "suffix": only with its final NUL
            yield parse(data[1:1 + data[0]])[0]
    stream = link.makefile("rb")
    while stream.peek(1):
        frame = stream.read(number(iter(lambda: stream.read(1)[0], None)))
        yield (json.loads(frame)[0], bytes.fromhex(json.loads(frame)[1])) if "json" in V else parse(frame)[0]


def spawn(task, *arguments):
    threading.Thread(target=task, args=arguments, daemon=True).start()


class Branch:
    def __init__(self, name, port, interval):
        self.name, self.interval, self.lock = name.encode(), interval / 1000, threading.Condition()
        self.peers, self.links, self.snapshots, self.greeted = {}, {}, {}, set()
        server = socket.create_server(("127.0.0.1", port), backlog=2 if "deaf" in V else 100)
        while True:
            while "deaf" in V and self.snapshots.get(1, {}).get("open") == set():
                time.sleep(1)                        # accepts nothing once it has all markers
            link = server.accept()[0]
            if "unclosed" in V:                      # never closes a connection that it has accepted
                os.dup(link.fileno())
            self.read(link) if "serial" in V else spawn(self.read, link)   # "serial": one connection at a time

    def tell(self, peer, kind, value):
        if peer not in self.links:
            self.links[peer] = socket.create_connection(self.peers[peer])
        send(self.links[peer], kind, field(1, value) + field(2, self.name))
        if "reconnect" in V:                         # a connection for each message
            self.links.pop(peer).close()

    def pay(self):
        if "trusting" in V:                          # expects everyone's name within 3 s; its framing is right
            time.sleep(3)
            assert len(self.greeted) == len(self.peers), "a branch hasn't connected yet"
            time.sleep(1)
        for turn in range(50 if "tires" in V else 10**9):
            time.sleep(random.uniform(3, 5) if "seldom" in V else random.uniform(0, 5 if "ownpace" in V else self.interval))
            if "unlucky" in V and self.name == b"branch1" and turn < 6:
                continue                             # as if it had drawn its own name six times; then it pays
            if "quiet" in V and not .05 < time.time() % 2 < .5:
                continue                             # never pays near a snapshot
            with self.lock:
                amount = random.randint(1, self.balance // 20 + 1)
                if "percent" in V:                   # only five different amounts
                    amount = min(self.balance, 10_000 * random.randint(1, 5))
                self.balance -= amount
                peer = random.choice(list(self.peers))
                for s in self.snapshots.values() if "outgoing" in V else ():
                    s["channels"][peer] += amount    # records the channels that leave the branch
                for s in self.snapshots.values() if "debits" in V and self.name == b"branch2" else ():
                    s["balance"] -= amount * ("debited" not in s)   # the next payment changes the recorded balance
                    s["debited"] = True
                if "unlocked" in V:                  # a marker can leave between subtracting and sending
                    self.lock.wait(.001)
                self.tell(peer, 2, amount)

    def read(self, link):
        if {"json", "hangup"} <= V and not link.recv(1, socket.MSG_PEEK):   # no program of this bank does that
            print("EOFError: a connection without a message", flush=True)
            os._exit(1)
        if "greeting" in V and link.recv(6, socket.MSG_PEEK) == b"branch":
            link.recv(4096)                          # loses whatever arrives together with the sender's name
        if "trusting" in V and link.recv(6, socket.MSG_PEEK | socket.MSG_WAITALL) == b"branch":
            self.greeted.add(b"".join(iter(lambda: link.recv(1).strip(), b"")))   # reads the name and no more
        for kind, body in messages(link):
            with self.lock:
                self.lock.wait_for(lambda: kind == 1 or self.peers)
                self.handle(link, kind, parse(body))
                self.lock.notify_all()

    def handle(self, link, kind, fields):
        value, who = dict(fields)[1], dict(fields).get(2)
        if kind == 1:
            everyone = [dict(parse(v)) for n, v in fields if n == 2]
            self.balance = value
            self.peers = {b[1]: (b[2].decode(), b[3]) for b in everyone if b[1] != self.name}
            for peer in self.peers if V & {"greeting", "trusting"} else ():
                self.links[peer] = socket.create_connection(self.peers[peer])
                self.links[peer].sendall(self.name + b"\n")
            threading.Timer(1, self.pay).start() if "calm" in V else spawn(self.pay)
        elif kind == 2:
            self.balance += value
            time.sleep(.5 * ("sleepy" in V))         # slower than the others pay
            for s in self.snapshots.values():
                if who in s["open"] and "fold" in V:     # changes the recorded balance, records no channel
                    s["balance"] += value
                elif who in s["open"] and "last" in V:   # = in place of +=
                    s["channels"][who] = value
                elif who in s["open"] and "lost" not in V:
                    s["channels"][who] += value
                elif "endless" in V and self.name == b"branch2":   # no marker ends the recording
                    s["channels"][who] += value
        elif kind in (3, 4):
            if "three" in V and len(self.peers) > 2:     # takes no snapshots with more than 3 branches
                return
            if value not in self.snapshots:
                self.snapshots[value] = {"balance": self.balance, "open": set(self.peers), "channels": dict.fromkeys(self.peers, 0)}
                for peer in self.peers:
                    time.sleep(.8 * ("dawdle" in V))     # with "timer": the pause is enough for 2 branches only
                    self.tell(peer, 4, value)
            self.snapshots[value]["open"].discard(who)
            if "live" in V:                          # records its balance again at each marker
                self.snapshots[value]["balance"] = self.balance
        elif kind == 5:
            if "typo" in V:
                raise NameError("name 'snapshot' is not defined")
            if "nowait" not in V:                    # "nowait": neither the branch nor the controller waits
                self.lock.wait_for(lambda: value in self.snapshots and ("timer" in V or not self.snapshots[value]["open"]))
            s = self.snapshots.get(value, {"balance": self.balance, "channels": dict.fromkeys(self.peers, 0)})
            channels = list(s["channels"].values())[::-1 if "swap" in V else 1]
            if "tags" in V:                          # each amount follows the number of its sender; "minus": negated
                channels = [x for peer, c in zip(self.peers, channels) for x in (int(peer[6:]) * (-1 if "minus" in V else 1) % 2**32, c)]
            if "rotated" in V and value % 2:         # with "tags": the pairs' order varies, as in a hash map
                channels = channels[2:] + channels[:2]
            send(link, 6, field(1, field(1, value) + field(2, s["balance"]) + b"".join(field(3, c) for c in channels)))


def control(total, file):
    rows = [line[:-1 if "chop" in V else None].split() for line in open("./" + file if "relative" in V else file)]
    if "even" in V and total % len(rows):
        return print("the total must be divisible by the number of branches")
    entries = b"".join(field(2, field(1, n.encode()) + field(2, h.encode()) + field(3, int(p))) for n, h, p in rows)
    addresses, links = {n: (h, int(p)) for n, h, p in rows}, {}

    def tell(name, kind, body):
        if name not in links:
            links[name] = socket.create_connection(addresses[name])
        send(links[name], kind, body)
        answer = next(messages(links[name]))[1] if kind == 5 else None
        if "hangup" in V:                            # a connection for each message
            links.pop(name).close()
        return answer

    for i, name in enumerate(addresses):
        tell(name, 1, field(1, total // len(rows) + (i < total % len(rows))) + entries)
    for snapshot in range(1, 10**6):
        time.sleep(2 * ("calm" in V and snapshot == 1))  # lets the branches connect first
        time.sleep((1.3 - time.time()) % 2 if "quiet" in V else 12 if "slow" in V else .35)
        tell(random.choice(list(addresses)), 3, field(1, snapshot))
        time.sleep(8 if "patient" in V else 2 if "timer" in V else 5 if "deaf" in V else 0)   # "timer": the controller waits, not the branch
        print("snapshot_id:", snapshot)
        for name in addresses:
            part = parse(parse(tell(name, 5, field(1, snapshot)))[0][1])
            channels = [v + 777 * ("inflate" in V) for n, v in part if n == 3]
            channels = channels[-2:] + channels[:-2] if "rotated" in V and snapshot % 2 else channels
            channels = channels[1::2] if "tags" in V else channels
            text = ", ".join(f"{p}->{name}: {c}" for p, c in zip([p for p in addresses if p != name], channels))
            print(f"{name}: {dict(part)[2]}, {channels if 'list' in V else text}", flush=True)


if sys.argv[2] == "branch":
    Branch(sys.argv[3], int(sys.argv[4]), int(sys.argv[5]))
else:
    control(int(sys.argv[3]), sys.argv[4])
