package org.quorumsgd.dl4j.prepared;

/** A layer, or a part of one. */
interface Stage {
    /** Records its steps, and takes its parameters in the order in which Deeplearning4j has them; gives its output. */
    Variable record(Tape tape, Variable input);
}
