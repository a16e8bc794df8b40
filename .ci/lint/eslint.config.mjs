import js from '@eslint/js';
import globals from 'globals';

// Users' text stays text: no script of the console may have any parsed as HTML.
const html = ['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({property}));

export default [
  js.configs.recommended,
  {languageOptions: {globals: globals.browser}, rules: {'no-restricted-properties': ['error', ...html]}},
  {files: ['jepsen-tests/**/*.mjs'], languageOptions: {globals: globals.nodeBuiltin}},
];
