package org.quorumsgd.config;

/** Where examples and labels come from. */
public enum DataFormat implements Choice {
    /** The UCI digits shipped with the program. */
    DIGITS,
    /** What the files at the path are, by their names. */
    AUTO,
    /** The files of MNIST and Fashion-MNIST, plain or gzip. */
    IDX,
    /** The binary version of CIFAR-10. */
    CIFAR10,
    /** The binary version of CIFAR-100. */
    CIFAR100,
    /** Image files, in a folder for each class or with a CSV file of names and labels. */
    FOLDER,
    /** A table with an image and a label column. */
    PARQUET,
    /** Any table that Spark reads, of numbers, dates and text. */
    TABLE
}
