#compdef caxton
# Load the bash completion rules, which also work in zsh, on first use.
source /usr/share/bash-completion/completions/caxton
_bash_complete -o default -F _complete_caxton
