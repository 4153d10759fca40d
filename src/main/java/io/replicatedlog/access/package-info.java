/**
 * The tokens of clients: the keys of their issuer, the check of a token, and its name and roles. Plain Java. The
 * settings and the rules are those of MicroProfile JWT. The platform's own check is not used, because it fetches keys on
 * the thread of a request, trusts a withdrawn key for too long, and does not say why it refuses a token.
 */
package io.replicatedlog.access;
