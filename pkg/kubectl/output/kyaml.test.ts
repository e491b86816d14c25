import { expect, test } from '@jest/globals';
import { kyamlText } from './kyaml.ts';

test("matches upstream's output", () => {
  const value = {
    data: { on: 'x', 'a.b': '1', '1.5': '', script: 'echo\n  a "b"\n' },
    empty: [[], {}],
    count: 3,
    rules: [{ verbs: ['get', 'list'] }, { none: null }],
  };
  expect(kyamlText(value)).toBe(`{
  data: {
    "on": "x",
    a.b: "1",
    "1.5": "",
    script: "\\
       echo\\n\\
      \\  a \\"b\\"\\n\\
      ",
  },
  empty: [[], {}],
  count: 3,
  rules: [{
    verbs: [
      "get",
      "list",
    ],
  }, {
    none: null,
  }],
}`);
});
