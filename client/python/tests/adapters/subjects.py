"""The commands that start each framework's agent."""

import os
import subprocess
import sys
from pathlib import Path

from released import builds

CLIENT = Path(__file__).resolve().parents[3]


def python(module):
    return lambda: [sys.executable, "-m", f"adapters.{module}"]


def langchain4j():
    caxton = os.environ.get("CAXTON_COMMAND", CLIENT.parent / "bin/caxton")
    jdk = subprocess.check_output([caxton, "--print-java-home"], text=True).strip()
    # The build lists the client's classes and test dependencies here, including the OpenAI client.
    listed = (CLIENT / "target/test-class-path.txt").read_text().strip()
    classes = CLIENT / "target/langchain4j-subject"
    path = ["-cp", f"{classes}:{listed}"]
    javac = [f"{jdk}/bin/javac", *(f"-J{option}" for option in builds.JVM_OPTIONS), "-proc:none"]
    source = Path(__file__).with_name("LangChain4jSubject.java")
    subprocess.check_call([*javac, "-parameters", *path, "-d", classes, source])
    return [f"{jdk}/bin/java", *builds.JVM_OPTIONS, *path, source.stem]


def vercel_ai():
    # This builds the SDK with all its test programs, or skips the test if Node.js is missing.
    builds.PROGRAMS["typescript"](None, None)
    return ["node", str(CLIENT / "typescript/build/vercel-ai-subject.js")]


SUBJECTS = {
    "langgraph": python("langgraph_subject"),
    "pydantic-ai": python("pydantic_ai_subject"),
    "openai-agents": python("openai_agents_subject"),
    "vercel-ai": vercel_ai,
    "langchain4j": langchain4j,
}
