name: quorum-model
channels:
  - conda-forge
dependencies:
  - python=3.12
  - pip
  - pip:
      - mlflow>=2.19
      - numpy
      - onnxruntime
      - pandas>=2
