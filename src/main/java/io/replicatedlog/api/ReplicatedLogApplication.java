package io.replicatedlog.api;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** The JAX-RS application, with all resources and providers in the WAR. */
@ApplicationPath("/api")
public class ReplicatedLogApplication extends Application {}
