/** Images: their file formats, splits, normalisation and augmentation. */
@NullMarked
package org.quorumsgd.data.image;

import org.jspecify.annotations.NullMarked;
