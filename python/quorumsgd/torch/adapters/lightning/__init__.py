"""Trains a LightningModule as its Trainer does."""
