#!/usr/bin/env python3
"""A stand-in for cuda:0 that computes on the CPU.

Every tensor is a real tensor of the CPU, and a mark on its storage says whether it is "on the device". Marked tensors
report cuda:0, so the branches for CUDA run, while views, autograd and libraries work as always. The stand-in

* rejects operators that mix host and device, a write to pinned memory that may still be read, and use after a fork;
* rejects the operators that CUDA cannot compute deterministically if that is asked for, and otherwise adds noise;
* has its own random generator;
* counts the waits for the device by line of code, in `waits`;
* has STAND_IN_BYTES of memory, which the workers of an executor share and, like PyTorch's allocator, do not give back.

It knows nothing of kernels, their speed, cuDNN or torch.compile. Call `install()` first, or name this file as Python.
"""

import os
import sys

if __name__ == "__main__" and sys.argv[1:] != ["-m", "quorumsgd.torch.worker"]:
    os.execv(sys.executable, [sys.executable, *sys.argv[1:]])

import functools
import runpy
import warnings
import weakref
from collections import Counter
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

import torch
from torch import Tensor
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_leaves

CUDA, CPU = torch.device("cuda", 0), torch.device("cpu")
# C++ code makes a tensor "like" another one, which looks like the CPU to it. Such a tensor suits either side.
HOST, DEVICE, EITHER = "host", "device", "either"

_FACTORIES = ["tensor", "as_tensor", "asarray", "empty", "empty_strided", "zeros", "ones", "full", "arange", "linspace"]
_FACTORIES += ["eye", "rand", "randn", "randint", "randperm", "scalar_tensor", "tril_indices", "triu_indices"]
_LIKE = [f"{name}_like" for name in ("empty", "zeros", "ones", "full", "rand", "randn", "randint")]
_NEW = [f"new_{name}" for name in ("empty", "empty_strided", "zeros", "ones", "full", "tensor")]
_INDEXING = {"index", "index_put", "index_put_", "_index_put_impl_"}
_TAKE_HOST = {"_ctc_loss", "_ctc_loss_backward", "_pack_padded_sequence", "_has_compatible_shallow_copy_type"}
_READS = {"_local_scalar_dense", "nonzero", "equal", "masked_select", "_unique2", "bincount"}
_NOT_DETERMINISTIC = {"_adaptive_avg_pool2d_backward", "adaptive_max_pool2d_backward", "avg_pool3d_backward"}
_NOT_DETERMINISTIC |= {"nll_loss2d_forward", "upsample_linear1d_backward", "grid_sampler_2d_backward"}

waits = Counter()
_real_device = torch._C.TensorBase.device.__get__
_generator = torch.Generator()
# `wanted` is the place of what is being made, and `epoch` counts the waits.
_state = SimpleNamespace(pid=None, wanted=None, epoch=0)


class _Memory:
    """Each process notes what it has reserved in a file, by which the others on its GPU know."""

    def __init__(self):
        self.allocated = self.reserved = self.peak = 0

    @property
    def total(self):
        return int(os.environ.get("STAND_IN_BYTES", 1 << 36))

    def _notes(self):
        if "STAND_IN_BYTES" not in os.environ or "QUORUM_LOCAL_DIR" not in os.environ:
            return None
        folder = Path(os.environ["QUORUM_LOCAL_DIR"], f"gpu-{os.environ.get('CUDA_VISIBLE_DEVICES')}")
        folder.mkdir(exist_ok=True)
        return folder

    def free(self):
        others = 0
        for note in self._notes().iterdir() if self._notes() else ():
            with suppress(OSError, ValueError):
                if note.name != str(os.getpid()) and Path("/proc", note.name, "cmdline").read_bytes():
                    others += int(note.read_text())
        return self.total - others - self.reserved

    def reserve(self, size):
        if size - self.reserved > self.free():
            raise torch.OutOfMemoryError(f"CUDA out of memory. Tried to allocate {size - self.allocated} bytes")
        self.reserved, self.peak = size, max(self.peak, size)
        if notes := self._notes():
            (notes / str(os.getpid())).write_text(str(size))

    def take(self, storage):
        size = storage.nbytes()
        if self.allocated + size > self.reserved:
            self.reserve(self.allocated + size)
        self.allocated += size
        weakref.finalize(storage, lambda: setattr(self, "allocated", self.allocated - size))


memory = _Memory()


def _storage(tensor):
    if _real_device(tensor) != CPU or torch.nn.parameter.is_lazy(tensor):
        return None
    with torch._C.DisableTorchFunction(), torch._C._DisableTorchDispatch():
        return (tensor if tensor.layout == torch.strided else tensor._values()).untyped_storage()


def place(tensor):
    with torch._C.DisableTorchFunction():
        return getattr(_storage(tensor), "place", HOST)


def _mark(tensor, where):
    with torch._C.DisableTorchFunction():
        storage = _storage(tensor)
    if storage is not None and getattr(storage, "place", None) != DEVICE:
        if where == DEVICE:
            _use()
            memory.take(storage)
        storage.place = where


def _use():
    _state.pid = _state.pid or os.getpid()
    if _state.pid != os.getpid():
        raise RuntimeError("Cannot re-initialize CUDA in forked subprocess")


def _wait(*_):
    _state.epoch += 1
    frame = sys._getframe(1)
    while frame.f_back and (frame.f_code.co_filename == __file__ or frame.f_globals["__name__"].startswith("torch.")):
        frame = frame.f_back
    waits[f"{frame.f_globals['__name__']}:{frame.f_lineno}"] += 1


def _is_cuda(device):
    return isinstance(device, int) or (device is not None and torch.device(device).type == "cuda")


def _cross(source, target, non_blocking):
    """A copy to the host waits for the device. One from the host does so unless it is asked not to."""
    if {place(source), target} == {HOST, DEVICE}:
        if non_blocking and hasattr(_storage(source), "is_locked"):
            _storage(source).read_in = _state.epoch
        elif not non_blocking or target == HOST:
            _wait()


def _require_one_side(name, inputs, places, writes):
    on_host = [index for index, where in enumerate(places) if where == HOST]
    if name in _INDEXING and places[0] != HOST:  # The indices may be the host's.
        on_host = [index for index in on_host if inputs[index].is_floating_point()]
    if not name.startswith("_fused_"):  # So may a scalar that is only read.
        on_host = [index for index in on_host if inputs[index].ndim or (writes and index == 0)]
    if on_host and name not in _TAKE_HOST:
        raise RuntimeError(f"Expected all tensors to be on the same device, but {name} found cuda:0 and cpu")


def _roughly(name, compute):
    """Computes an operator whose sums have no fixed order on CUDA."""
    if torch.are_deterministic_algorithms_enabled():
        text = f"{name.lstrip('_')}_cuda does not have a deterministic implementation"
        if not torch.is_deterministic_algorithms_warn_only_enabled():
            raise RuntimeError(text)
        warnings.warn(text, stacklevel=1)
    result = compute()
    tree_leaves(result)[0].mul_(1 + os.urandom(1)[0] * 2.0**-23)
    return result


def _count(values, *args, **kwargs):
    return torch.histc(values.double(), *args, **kwargs).to(values.dtype)


def _drawing(compute):
    of_host = torch.get_rng_state()
    torch.set_rng_state(_generator.get_state())
    try:
        return compute()
    finally:
        _generator.set_state(torch.get_rng_state())
        torch.set_rng_state(of_host)


class _Mode(TorchDispatchMode):
    def __torch_dispatch__(self, func, types, args=(), kwargs=None):
        name, kwargs = func.overloadpacket.__name__, kwargs or {}
        inputs = [each for each in tree_leaves((args, kwargs)) if isinstance(each, Tensor)]
        places, compute = list(map(place, inputs)), functools.partial(func, *args, **kwargs)
        writes = func._schema.is_mutable and bool(inputs)
        if writes and getattr(_storage(inputs[0]), "read_in", None) == _state.epoch:
            raise RuntimeError(f"{name} writes to pinned memory from which a copy may be under way")
        if name == "copy_":
            _cross(args[1], places[0], args[2] if len(args) > 2 else kwargs.get("non_blocking"))
        elif DEVICE in places:
            _use()
            _require_one_side(name, inputs, places, writes)
            if name in _READS:
                _wait()
            if name == "histc":  # Only CUDA counts whole numbers.
                compute = functools.partial(_count, *args, **kwargs)
            if name in _NOT_DETERMINISTIC:
                compute = functools.partial(_roughly, name, compute)
        draws = DEVICE in (*places, _state.wanted) and torch.Tag.nondeterministic_seeded in func.tags
        result = _drawing(compute) if draws else compute()
        sized = [where for each, where in zip(inputs, places, strict=True) if each.ndim or where != HOST] or places
        where = _state.wanted or (DEVICE if DEVICE in places else HOST if HOST in sized else EITHER)
        known = list(map(_storage, inputs))
        for each in tree_leaves(result):
            if isinstance(each, Tensor):
                is_new = not any(_storage(each) is other for other in known)
                if is_new or (place(each) == EITHER and where == DEVICE):
                    _mark(each, where)
        return result


def _making(where, make):
    outer, _state.wanted = _state.wanted, where
    try:
        return make()
    finally:
        _state.wanted = outer


def _factory(function, follows_first):
    @functools.wraps(function)
    def made(*args, **kwargs):
        device, first = kwargs.get("device"), args[0] if args else None
        is_elsewhere = device is not None and not _is_cuda(device) and torch.device(device) != CPU
        if _state.wanted or is_elsewhere:
            return function(*args, **kwargs)
        pins = kwargs.pop("pin_memory", False)
        follows = device is None and isinstance(first, Tensor) and follows_first
        where = place(first) if follows else DEVICE if _is_cuda(device) else HOST
        kwargs |= {} if device is None else {"device": CPU}
        result = _making(where, lambda: function(*args, **kwargs))
        if where == DEVICE and place(result) != DEVICE:  # Values of the host have been wrapped.
            _wait()
            result = _making(DEVICE, result.clone)
        if pins:
            _storage(result).is_locked = True
        return result

    return made


class _Move(torch.autograd.Function):
    @staticmethod
    def forward(context, values, where):
        context.home = values.device
        return _making(where, values.clone)

    @staticmethod
    def backward(context, gradient):
        return gradient.to(context.home), None


def _to(self, *args, **kwargs):
    if _state.wanted:
        return torch._C.TensorBase.to(self, *args, **kwargs)
    copy = kwargs.pop("copy", False)
    if args and isinstance(args[0], Tensor):
        args = (args[0].device, args[0].dtype, *args[1:])
    device, dtype, non_blocking, layout = torch._C._nn._parse_to(*args, **kwargs)
    options = {"dtype": dtype or self.dtype} | ({"memory_format": layout} if layout else {})
    if device is not None and device.type not in ("cpu", "cuda"):
        return torch._C.TensorBase.to(self, device, **options)
    where = place(self) if device is None else DEVICE if _is_cuda(device) else HOST
    _cross(self, where, non_blocking)
    moves = (where == DEVICE) != (place(self) == DEVICE)
    if moves and self.requires_grad and torch.is_grad_enabled():
        return _Move.apply(self, where).to(**options)
    return _making(where, lambda: torch._C.TensorBase.to(self, CPU if device else None, copy=copy or moves, **options))


def _pin_memory(self):
    if place(self) == DEVICE:
        raise RuntimeError("cannot pin a CUDA tensor, only dense CPU tensors can be pinned")
    _use()
    result = self.clone()
    _storage(result).is_locked = True
    return result


def _numpy(self, *, force=False):
    if place(self) == DEVICE and not force:
        raise TypeError("can't convert cuda:0 device type tensor to numpy. Use Tensor.cpu() first.")
    values = self.detach().cpu() if force else self
    with torch._C._DisableTorchDispatch():
        return torch._C.TensorBase.numpy(values)


def _tolist(self):
    if place(self) == DEVICE:
        _wait()
    with torch._C._DisableTorchDispatch():
        return torch._C.TensorBase.tolist(self)


def _autocast(self, device_type, dtype=None, *args, _init=torch.autocast.__init__, **kwargs):
    if device_type == "cuda":
        device_type, dtype = "cpu", dtype or torch.float16
    _init(self, device_type, dtype, *args, **kwargs)


def install(only_for=""):
    """Only the package `only_for` finds the GPU, if one is named. A test's references then stay on the CPU."""
    import torch._dynamo  # It lists PyTorch's own functions when it is imported.

    torch.utils._device._device_constructors()  # So does `with torch.device("meta")`, when it is first used.
    _generator.seed()
    for name in _FACTORIES + _LIKE:
        setattr(torch, name, _factory(getattr(torch, name), name in _LIKE or "tensor" in name))
    for name in _NEW:
        setattr(Tensor, name, _factory(getattr(Tensor, name), True))
    Tensor.device = property(lambda self: CUDA if place(self) == DEVICE else _real_device(self))
    Tensor.is_cuda = property(lambda self: place(self) == DEVICE)
    Tensor.is_cpu = property(lambda self: self.device == CPU)
    for method in (_to, _pin_memory, _numpy, _tolist):
        method.__name__ = method.__name__[1:]  # A subclass's __torch_function__ goes by it.
        setattr(Tensor, method.__name__, method)
    Tensor.cpu = lambda self: _to(self, CPU)
    Tensor.cuda = lambda self, device=None, non_blocking=False: _to(self, CUDA, non_blocking=non_blocking)
    Tensor.type_as = lambda self, other: _to(self, other)
    torch.autocast.__init__ = _autocast
    if hasattr(torch, "accelerator"):  # from PyTorch 2.6 on
        torch.accelerator.current_accelerator = lambda check_available=False: None
    vars(torch.cuda).update(
        is_available=lambda: sys._getframe(1).f_globals["__name__"].startswith(only_for),
        init=_use,
        is_initialized=lambda: _state.pid is not None,
        device_count=lambda: 1,
        current_device=lambda: 0,
        synchronize=_wait,
        get_device_name=lambda device=None: "stand-in",
        get_device_capability=lambda device=None: (8, 0),
        is_current_stream_capturing=lambda: False,
        is_bf16_supported=lambda *args, **kwargs: True,
        manual_seed=_generator.manual_seed,
        manual_seed_all=_generator.manual_seed,
        get_rng_state=lambda device=None: _generator.get_state(),
        set_rng_state=lambda state, device=None: _generator.set_state(state),
        mem_get_info=lambda device=None: (memory.free(), memory.total),
        memory_reserved=lambda device=None: memory.reserved,
        max_memory_reserved=lambda device=None: memory.peak,
        reset_peak_memory_stats=lambda device=None: setattr(memory, "peak", memory.reserved),
        empty_cache=lambda: memory.reserve(memory.allocated),
    )
    torch.cuda.waits = waits  # for the functions of a model, which cannot import this file
    _state.mode = _Mode()  # PyTorch crashes in repr() if nothing else refers to it.
    _state.mode.__enter__()


if __name__ == "__main__":
    install()
    os.environ["QUORUM_DEVICE"] = os.environ.get("STAND_IN_DEVICE", os.environ["QUORUM_DEVICE"])
    runpy.run_module(sys.argv[2], run_name="__main__", alter_sys=True)
