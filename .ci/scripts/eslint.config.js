import js from '@eslint/js';
import globals from 'globals';

const pages = ['pkg/edge/dashboard/assets/**'];

// The paths begin at the repository's root, from where ESLint is run.
export default [
  js.configs.recommended,
  {files: pages, languageOptions: {globals: globals.browser}},
  {ignores: pages, languageOptions: {globals: globals.node}},
];
