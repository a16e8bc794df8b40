from caxton import App, SyncRun

app = App(declare_options=True)


@app.task
def greet(run: SyncRun, name: str) -> str:
    run.step("announce", print, f"Preparing a greeting for {name}")
    run.sleep("pause", 5)
    return f"Hello, {name}!"


if __name__ == "__main__":
    with app.worker():
        print(greet.call_sync("world", id="first-greeting"))
