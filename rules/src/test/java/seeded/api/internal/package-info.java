/** Marks its types as internal. */
@ApiStatus.Internal
package seeded.api.internal;

import org.jetbrains.annotations.ApiStatus;
