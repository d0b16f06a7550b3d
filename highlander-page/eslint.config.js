import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import js from '@eslint/js';
import globals from 'globals';

// Document.java joins the page's scripts into one module, so they share their names without imports.
// This processor checks each script with the others appended, so that undefined and unused names are found.
const joined = {
  preprocess(text, file) {
    const others = readdirSync(dirname(file)).filter(name => name.endsWith('.js') && name !== basename(file));
    return [[text, ...others.map(name => readFileSync(join(dirname(file), name), 'utf8'))].join('\n')];
  },

  // A syntax error counts even in an appended script, because a name that two scripts declare is reported there.
  postprocess([messages], file) {
    const ownLines = readFileSync(file, 'utf8').split('\n').length;
    return messages.filter(message => message.fatal || message.line <= ownLines);
  },
};

export default [
  { ignores: ['target/'] },
  js.configs.recommended,
  { files: ['src/**/*.js'], processor: joined, languageOptions: { globals: globals.browser } },
];
