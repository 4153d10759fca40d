/**
 * How old entries are known to be. Whatever deletes or forgets something because of its age asks {@link io.replicatedlog.age.Ages}, and
 * never a timestamp: late is acceptable, early never is.
 */
package io.replicatedlog.age;
