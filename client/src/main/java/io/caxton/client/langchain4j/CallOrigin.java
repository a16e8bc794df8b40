package io.caxton.client.langchain4j;

/**
 * What is stored with a model's response about the call that produced it.
 *
 * @param id identifies the call within its run
 * @param request the digest of the request's messages
 * @param sharedModel whether several threads had started conversations with the model
 * @param sharedTools whether another thread had created the request's tools
 */
record CallOrigin(String id, String request, boolean sharedModel, boolean sharedTools) {}
