// The rules of tests/lint.sh for JavaScript: those that ESLint recommends, which find bugs.
import { createRequire } from "node:module";

const require = createRequire(new URL("../../build/console/", import.meta.url));
const { browser, node } = require("globals");

export default [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: browser } },
  { files: ["tests/**"], languageOptions: { globals: node } },
];
