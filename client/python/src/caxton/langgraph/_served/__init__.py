"""How a served graph runs: one turn of a thread, as passes of the graph between questions."""
