"""The error by which a worker rejects a model."""


class RejectedError(ValueError):
    """A model or an environment that Quorum cannot use. The message is one line."""

    def __init__(self, what: str, value: object, expected: str) -> None:
        super().__init__(f"Invalid {what}: {value} (expected {expected})")
