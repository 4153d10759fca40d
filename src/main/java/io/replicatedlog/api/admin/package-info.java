/** The routes for operators: the state of the cluster, its primary, its members, and trims. */
package io.replicatedlog.api.admin;
