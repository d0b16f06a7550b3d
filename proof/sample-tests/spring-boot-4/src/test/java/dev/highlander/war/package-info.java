/** A web application, and the Tomcat that deploys it. */
@NullMarked
package dev.highlander.war;

import org.jspecify.annotations.NullMarked;
