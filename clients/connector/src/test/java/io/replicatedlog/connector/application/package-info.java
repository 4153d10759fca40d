/** An application that {@code ShopIT} deploys on Liberty, with {@code channels.properties} as its configuration. */
package io.replicatedlog.connector.application;
