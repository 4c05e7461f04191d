/**
 * Images: their file formats, splits, normalisation and augmentation.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.image;

import org.jspecify.annotations.NullMarked;
