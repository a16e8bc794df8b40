package io.caxton.client.langchain4j;

/**
 * What is stored with a model's response about the call that produced it.
 *
 * @param id identifies the call within its run
 * @param request the digest of the request's messages
 * @param wording the digest without digits, which is the same at another time
 * @param twin whether a concurrent thread had sent an equal request
 * @param sharedModel whether concurrent threads had started conversations with the model
 * @param sharedTools whether other threads may use the keys of the request's tools
 */
record CallOrigin(
    String id,
    String request,
    String wording,
    boolean twin,
    boolean sharedModel,
    boolean sharedTools) {}
