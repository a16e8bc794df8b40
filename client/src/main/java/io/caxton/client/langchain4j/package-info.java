/** Models, tools and memory of LangChain4j in a run, for programs that have that library. */
package io.caxton.client.langchain4j;
