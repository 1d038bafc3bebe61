"""Encodes and decodes protobuf messages by field number, without a schema."""

Value = int | str | bytes | dict[str, str]  # bytes are an encoded message; a dict is a map


def encode(*fields: tuple[int, Value]) -> bytes:
    encoded = b""
    for number, value in fields:
        if isinstance(value, dict):
            encoded += encode(*((number, encode((1, k), (2, v))) for k, v in value.items()))
        elif isinstance(value, int):
            encoded += _varint(number << 3) + _varint(value)
        else:
            content = value.encode() if isinstance(value, str) else value
            encoded += _varint(number << 3 | 2) + _varint(len(content)) + content
    return encoded


def _varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + _varint(value >> 7)


class Message:
    """A decoded message that has only varint and length-delimited fields."""

    def __init__(self, encoded: bytes) -> None:
        self._integers: dict[int, int] = {}
        self._contents: dict[int, list[bytes]] = {}
        while encoded:
            tag, encoded = _take_varint(encoded)
            value, encoded = _take_varint(encoded)
            if tag & 7 == 0:
                self._integers[tag >> 3] = value
            else:
                self._contents.setdefault(tag >> 3, []).append(encoded[:value])
                encoded = encoded[value:]

    def integer(self, number: int) -> int:
        return self._integers.get(number, 0)

    def string(self, number: int) -> str:
        return self._contents.get(number, [b""])[-1].decode()

    def strings(self, number: int) -> list[str]:
        return [content.decode() for content in self._contents.get(number, [])]

    def message(self, number: int) -> "Message":
        return Message(self._contents.get(number, [b""])[-1])

    def messages(self, number: int) -> list["Message"]:
        return [Message(content) for content in self._contents.get(number, [])]

    def map(self, number: int) -> dict[str, str]:
        return {entry.string(1): entry.string(2) for entry in self.messages(number)}


def _take_varint(encoded: bytes) -> tuple[int, bytes]:
    length = next(index + 1 for index, byte in enumerate(encoded) if byte < 128)
    value = sum((byte & 127) << 7 * index for index, byte in enumerate(encoded[:length]))
    return value, encoded[length:]
