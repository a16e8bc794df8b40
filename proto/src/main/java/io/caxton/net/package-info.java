/** Network settings that the server and the command line share. */
package io.caxton.net;
