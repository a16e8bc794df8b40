/** The log of approvals and of administrative or destructive actions. */
package io.caxton.state.audit;
