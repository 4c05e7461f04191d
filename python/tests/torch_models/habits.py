"""Ordinary modules and habits. Rows have `x` (8 numbers), `words` (1 to 4 integers) and `label` (3 classes)."""

import copy

import torch
from torch import nn
from torch.nn import functional
from torch.optim import lr_scheduler

_RANDOM = torch.Generator().manual_seed(0)
X = torch.randn(240, 8, generator=_RANDOM)
LABELS = X[:, :3].argmax(1)
WORDS = [[int(LABELS[row]), 3, 4, 5][: 1 + row % 4] for row in range(len(X))]


def _habit(build, **parts):
    def model():
        torch.manual_seed(0)
        return build()

    predict = parts.pop("predict", lambda model, rows: model(rows["x"]))
    usual = {
        "model": model,
        "predict": predict,
        "loss": lambda model, rows: functional.cross_entropy(predict(model, rows), rows["label"]),
        "optimizer": lambda model: torch.optim.SGD(model.parameters(), 0.1, momentum=0.9),
    }
    return usual | parts


def _mlp(*between):
    return nn.Sequential(nn.Linear(8, 16), *between, nn.Tanh(), nn.Linear(16, 3))


def _with_teacher():
    student = _mlp()
    return nn.ModuleDict({"student": student, "teacher": copy.deepcopy(student).requires_grad_(False)})


def _teaching_loss(model, rows):
    if model.training:
        with torch.no_grad():
            for slow, fast in zip(model.teacher.parameters(), model.student.parameters(), strict=True):
                slow.lerp_(fast, 0.2)
    return functional.cross_entropy(model["student" if model.training else "teacher"](rows["x"]), rows["label"])


class Prototypes(nn.Module):
    """Keeps one unit vector for each class."""

    def __init__(self):
        super().__init__()
        self.encoder = nn.Linear(8, 4)
        self.register_buffer("centres", functional.normalize(torch.randn(3, 4)))

    def forward(self, x, label=None):
        codes = functional.normalize(self.encoder(x))
        if self.training:
            self.centres = functional.normalize(self.centres.index_add(0, label, 0.1 * codes.detach()))
        return 4 * codes @ self.centres.T


class Sign(torch.optim.Optimizer):
    """Has no learning rate, and assigns to `data`."""

    def __init__(self, parameters):
        super().__init__(parameters, {})

    def step(self):
        for parameter in self.param_groups[0]["params"]:
            parameter.data = parameter.data - 0.02 * parameter.grad.tanh()


def _clipping(model):
    optimizer = torch.optim.Adam(model.parameters(), 0.01)
    optimizer.register_step_pre_hook(lambda *_: nn.utils.clip_grad_value_(model.parameters(), 0.01))
    return optimizer


def _bags(model, rows):
    offsets = torch.tensor([0, *map(len, rows["words"][:-1])], device=rows.device).cumsum(0)
    return model(torch.cat(rows["words"]), offsets)


def _mostly_ignored(model, rows):
    return functional.cross_entropy(model(rows["x"]), rows["label"].masked_fill(rows["x"][:, 7] < 1.4, -100))


def _two_heads(model, rows):
    return functional.cross_entropy(model[rows.step // 3 % 2](rows["x"]), rows["label"])


def _groups(model):
    return torch.optim.AdamW([{"params": model[0].parameters(), "lr": 0.003}, {"params": model[-1].parameters()}], 0.01)


HABITS = {
    "batch norm and dropout": _habit(lambda: _mlp(nn.BatchNorm1d(16), nn.Dropout(0.2))),
    "teacher": _habit(_with_teacher, loss=_teaching_loss, predict=lambda model, rows: model.teacher(rows["x"])),
    "spectral norm": _habit(lambda: _mlp(nn.utils.parametrizations.spectral_norm(nn.Linear(16, 16)))),
    "spectral norm by hook": _habit(lambda: _mlp(nn.utils.spectral_norm(nn.Linear(16, 16)))),
    "prototypes": _habit(Prototypes, predict=lambda model, rows: model(rows["x"], rows.get("label"))),
    "ragged bags": _habit(lambda: nn.EmbeddingBag(6, 3), predict=_bags),
    "attention": _habit(
        lambda: nn.Sequential(
            nn.Unflatten(1, (2, 4)), nn.TransformerEncoderLayer(4, 2, 8, batch_first=True), nn.Flatten(), _mlp()
        )
    ),
    "alternating heads": _habit(
        lambda: nn.ModuleList(nn.Linear(8, 3) for _ in range(3)),
        loss=_two_heads,
        predict=None,
        optimizer=lambda model: torch.optim.AdamW(model.parameters(), 0.01),
    ),
    "one cycle": _habit(_mlp, scheduler=lambda optimizer, steps: lr_scheduler.OneCycleLR(optimizer, 0.3, steps)),
    "warm-up of groups": _habit(
        _mlp, optimizer=_groups, scheduler=lambda optimizer: lr_scheduler.LambdaLR(optimizer, lambda t: min(1, t / 8))
    ),
    "decay by epoch": _habit(
        _mlp, scheduler=lambda optimizer: lr_scheduler.StepLR(optimizer, 1, 0.5), scheduler_interval="epoch"
    ),
    "accumulation": _habit(lambda: _mlp(nn.BatchNorm1d(16)), micro_batch_size=4),
    "clipping": _habit(_mlp, optimizer=_clipping),
    "ignored labels": _habit(_mlp, loss=_mostly_ignored, predict=None),
    "no rate": _habit(_mlp, optimizer=lambda model: Sign(model.parameters())),
}
