/** An application for {@code ShopIT}, with every signature of an incoming method. */
package io.replicatedlog.connector.signatures;
