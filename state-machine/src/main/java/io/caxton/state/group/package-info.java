/** Outcomes of tasks that go back to who asked, one by one or in groups. */
package io.caxton.state.group;
