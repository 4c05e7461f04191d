# What the experiments of this folder have in common: the paper's network, made small, on the first 5,000 images of
# Fashion-MNIST (4,000 for training, 1,000 for validation). Each agent draws from all of them, so one agent alone and one of
# eight see the same data. Batch norm takes the statistics of the batch, in training and in evaluation.
seed = 1
batch-size = 32
rounds = 375
optimiser { name = nesterov, momentum = 0.9 }
learning-rate.initial = 0.05
model {
  preset = boffi-cnn
  channels = [4, 8, 8]
  fully-connected = 64
  dropout = 0.5
  batch-norm-evaluation = batch
}
# Fashion-MNIST's files are in random order already.
evaluation.order = stored
data {
  format = idx
  path = /usr/share/datasets/fashion-mnist
  train-limit = 5000
  assignment = replicate
}
# 125 rounds of one agent are one pass over the data; only the final model is evaluated.
evaluation.every-epochs = 1000
probe.every-epochs = 0
theory.lanczos-steps = 0
log.every-rounds = 25
checkpoint.every-rounds = 100000
