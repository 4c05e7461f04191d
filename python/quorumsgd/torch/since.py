"""The first behaviour that has each change inside a worker. Java's `BehaviourChange` lists all other changes.

Stored runs depend on every released row.
"""

from typing import Final

# The behaviour of new runs.
LATEST: Final = 7

# A column's shape follows from the whole table, and not from each minibatch.
TABLE_SHAPES: Final = 2
# The tensors and attributes that training or an evaluation changes are found, and then exchanged, reset or refused.
TRACKED_STATE: Final = 2
# An optimiser's groups keep their own rates, which the user's code may change. Behaviour 1 saved the scaled ones.
OWN_RATES: Final = 2
# The error leaves out ignored and unknown labels, and a loss that recodes its labels has none.
KNOWN_LABELS: Final = 2

# Labels that the loss casts to whole numbers are classes.
CAST_LABELS: Final = 3

# The trial measures whether an optimiser is adaptive, projects, or keeps copies of the parameters.
OPTIMIZER_TRAITS: Final = 5
# A loss that is computed in float16 is scaled.
LOSS_SCALING: Final = 5
# A loaded module comes without the wrapper of torch.compile.
UNCOMPILED_MODULES: Final = 5

# The traits of PyTorch's unmodified Adam, AdamW and SGD are known instead of measured.
KNOWN_TRAITS: Final = 6
# The trial's worker of a large model goes on as an agent, and on a CPU sums its norms in single precision.
LEAN_LARGE_MODELS: Final = 6
# A steered factor does not pile up in a rate that the optimiser decays itself.
STEERED_RATES: Final = 6
# The layout holds the blueprint from which an adapter rebuilds its model.
BLUEPRINTS: Final = 6
# A Hugging Face model gets the task, the arguments and the defaults of Transformers' Trainer.
TRANSFORMERS_TRAINER: Final = 6
# A Lightning module gets the modes, batch indices and validation results of Lightning's Trainer.
LIGHTNING_TRAINER: Final = 6

# On a CPU, small models sum norms in single precision too, and a gradient's norm always comes from its parts.
QUICK_SUMS: Final = 7
# On a device, the loss of a minibatch without labels is computed at the round's end, so that no step waits for it.
UNREAD_STEPS: Final = 7
# On a CPU, the gradient of a large embedding table and its norm come from the rows that a step has looked up.
LOOKED_UP_ROWS: Final = 7
# A language model gets SFTTrainer's end tokens, pieces of long texts, evaluation size and arguments, and no cache.
SFT_TRAINER: Final = 7
# An optimiser inside another one keeps its groups when its state is loaded, and so follows the schedule.
INNER_OPTIMIZERS: Final = 7
# On a device, Lightning's hooks for the transfer of a batch get it on the host, as they do in a Trainer.
HOOKS_ON_THE_HOST: Final = 7
