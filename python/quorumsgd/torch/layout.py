"""What a trial finds out about a model. Layout.java and Trial.java describe each field."""

from typing import Any, TypedDict


class Described(TypedDict):
    name: str
    shape: list[int]


class _Vector(TypedDict):
    name: str
    axes: list[int]


class Direction(_Vector, total=False):
    iterated: bool


class Form(TypedDict):
    numbered: dict[str, str]
    sizes: dict[str, int]
    group: str | None
    order: str | None
    groupRows: float


class _RequiredLayout(TypedDict):
    seed: int
    parameters: list[Described]
    buffers: list[Described]
    frozenSha256: str
    label: str | None
    inputs: list[str]
    shapes: dict[str, list[int]] | None


class Layout(_RequiredLayout, total=False):
    """The fields of this class may be absent."""

    ignoredLabel: int | None
    directions: list[Direction] | None
    scalesLoss: bool
    countedTerms: int
    hasOtherTerms: bool
    integers: list[str] | None
    blueprint: str | None
    hasFlashAttention: bool
    packs: bool | None
    derivedColumns: list[str]
    requirements: list[str]
    form: Form | None
    predictsGroups: bool
    keepsCompiled: bool
    skipsRecognition: bool
    zeroBatchIndex: bool
    ignoresSftArguments: bool
    plainTexts: bool
    cutsPromptEnd: bool
    floatDecimals: bool


class DeviceMemory(TypedDict):
    peakBytes: int
    totalBytes: int


class _Named(TypedDict):
    function: str
    name: str


class Trait(_Named, total=False):
    text: str
    numbers: list[float]


class Fingerprint(TypedDict):
    device: str
    kernels: str
    training: list[Trait]
    result: list[Trait]


class Findings(TypedDict):
    layout: Layout
    versions: dict[str, str]
    name: str
    device: str
    frozen: int
    optimiser: str | None
    learningRate: float
    optimiserFloats: int
    workerBytes: int
    inheritedBytes: int
    deviceMemory: DeviceMemory | None
    nondeterministic: str | None
    rowSeconds: float
    stepOperations: int | None
    predicts: bool
    reproducible: bool
    unsaved: list[str]
    schedulerInterval: str | None
    hasMetrics: bool
    prepares: bool
    hasParts: bool
    metricNames: list[str] | None
    traits: dict[str, Any]
    synchronizedNorm: str | None
    embeddings: list[str]
    sparse: list[str]
    warnings: list[str]
    fingerprint: Fingerprint


def groups_for(rows: int, form: Form | None) -> int:
    """Returns how many groups make up a minibatch of about so many rows, as RowForm.java does."""
    return max(1, int(rows / form["groupRows"] + 0.5)) if form else rows
