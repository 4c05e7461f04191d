"""Fine-tunes the models of Hugging Face as its Trainer does."""
