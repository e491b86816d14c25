import { fillScript, fillText, fillValue } from './variables.ts';

const variables = new Map([
  ['ns', 'o-x'],
  ['rv', '7'],
]);

test('variables are replaced in strings, in keys and as numbers', () => {
  expect(fillText('/namespaces/${ns}/pods?x=${repeat:ab:3}', variables)).toBe('/namespaces/o-x/pods?x=ababab');
  expect(fillValue({ '${ns}': ['${num:rv}', '${rv}', null, true] }, variables)).toEqual({
    'o-x': [7, '7', null, true],
  });
});

test('an unset variable is an error, as a string and as a number', () => {
  expect(() => fillText('${uid}', variables)).toThrow('variable ${uid} was never captured');
  expect(() => fillValue('${num:uid}', variables)).toThrow('variable ${uid} was never captured');
});

test('scripts keep their own variables', () => {
  expect(fillScript('echo $HOME ${rv} {.items[$i]} ${ns}', variables)).toBe('echo $HOME ${rv} {.items[$i]} o-x');
});
