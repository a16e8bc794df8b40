/**
 * Groups of documents under one prefix. Each group is checked as one linearizable map, so a batch
 * that is only partly visible is an anomaly.
 *
 * <p>Every value is written once, and 0 stands for an absent document. The history has:
 *
 * <pre>{@code
 * read -> {name: value}
 * write {if: {name: value}, set: {name: value}} -> whether the conditions held
 * purge -> number of deleted documents
 * }</pre>
 */
package io.caxton.jepsen.workload.documents;
