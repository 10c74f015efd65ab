/** The programs that run on the lab's hosts: the nodes, the candidates and the witness. */
@NullMarked
package dev.incumbent.lab.faults.process;

import org.jspecify.annotations.NullMarked;
