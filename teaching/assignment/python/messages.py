"""Reads and writes the messages in bank.proto. You don't need to change this file."""

import io

INIT_BRANCH, TRANSFER, INIT_SNAPSHOT, MARKER, RETRIEVE_SNAPSHOT, RETURN_SNAPSHOT = range(1, 7)


def varint(number):
    """Encodes a number, seven bits in each byte."""
    data = b""
    while number > 127:
        data += bytes([number & 127 | 128])
        number >>= 7
    return data + bytes([number])


def read_varint(stream):
    """Returns the next number, or None at the end of the stream."""
    number = shift = 0
    while byte := stream.read(1):
        number |= (byte[0] & 127) << shift
        shift += 7
        if byte[0] < 128:
            return number
    return None


def encode(*fields):
    """Encodes a message with fields 1, 2, ...: a number, a text, a message, or a list of these."""
    data = b""
    for tag, field in enumerate(fields, 1):
        for value in field if isinstance(field, list) else [field]:
            if isinstance(value, int):
                data += varint(tag << 3) + varint(value)
            else:
                value = value.encode() if isinstance(value, str) else value
                data += varint(tag << 3 | 2) + varint(len(value)) + value
    return data


def decode(data):
    """Returns the values of each field: numbers, or the bytes of texts and messages."""
    stream = io.BytesIO(data)
    fields = {}
    while (tag := read_varint(stream)) is not None:
        value = read_varint(stream)
        fields.setdefault(tag >> 3, []).append(stream.read(value) if tag & 7 == 2 else value)
    return fields


def send(connection, kind, *fields):
    content = encode(*fields)
    message = varint(kind << 3 | 2) + varint(len(content)) + content
    connection.sendall(varint(len(message)) + message)


def receive(stream):
    """Returns the kind of the next message and its fields, or None at the end of the stream."""
    length = read_varint(stream)
    if length is None:
        return None
    [(kind, [content])] = decode(stream.read(length)).items()
    return kind, decode(content)
