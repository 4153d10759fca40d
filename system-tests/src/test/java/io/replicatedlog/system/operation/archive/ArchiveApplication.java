package io.replicatedlog.system.operation.archive;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** Defines the root path of the resources. */
@ApplicationPath("/")
public class ArchiveApplication extends Application {}
