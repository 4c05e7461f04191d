"""The error by which a worker rejects a model."""


class RejectedError(ValueError):
    """A model or an environment that Quorum cannot use. The message is one line."""

    def __init__(self, what: str, value: object, expected: str) -> None:
        super().__init__(f"Invalid {what}: {value} (expected {expected})")
        self._parts = what, str(value), expected

    def __reduce__(self) -> tuple[type["RejectedError"], tuple[str, str, str]]:
        return RejectedError, self._parts
