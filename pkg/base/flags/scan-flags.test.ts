import { type FlagSyntax, goFlagError, isSpelled, scanFlags } from './scan-flags.ts';

const flags: readonly (FlagSyntax & { readonly name: string; readonly short: string })[] = [
  { name: 'all', short: 'a', impliedValue: 'true' },
  { name: 'output', short: 'o' },
  { name: 'lines', short: 'n', impliedValue: '10', optionalValue: /^\d+$/ },
];

function scan(line: string, dialect?: 'getopt'): readonly string[] {
  const tokens = scanFlags(line.split(' '), (spelling) => flags.find((flag) => isSpelled(flag, spelling)), dialect);
  return Array.from(tokens, (token) => {
    if (token.kind === 'flag') return `${token.flag.name}:${token.value}`;
    if (token.kind === '--') return `rest:${token.rest.join(' ')}`;
    return token.kind === 'argument' ? token.value : goFlagError(token);
  });
}

test.each([
  ['x --output a=b - --all y', ['x', 'output:a=b', '-', 'all:true', 'y']],
  ['--output=a=b --output= --all=false', ['output:a=b', 'output:', 'all:false']],
  ['-o json -ojson -o=json', ['output:json', 'output:json', 'output:json']],
  ['-ao json -aojson -a=false', ['all:true', 'output:json', 'all:true', 'output:json', 'all:false']],
  ['--output --all', ['output:--all']],
  ['--output -- x', ['output:--', 'x']],
  ['-n 5 -n5 --lines x -na 7', ['lines:5', 'lines:5', 'lines:10', 'x', 'lines:10', 'all:true', '7']],
  ['x -- --all y', ['x', 'rest:--all y']],
  ['--typo=1 x', ['unknown flag: --typo', 'x']],
  ['-za', ["unknown shorthand flag: 'z' in -za", 'all:true']],
  ['--output', ['flag needs an argument: --output']],
  ['-ao', ['all:true', "flag needs an argument: 'o' in -o"]],
])('reads "%s"', (line, expected) => {
  expect(scan(line)).toEqual(expected);
});

test('for getopt, "=" is part of the value of a short flag', () => {
  expect(scan('-o=json', 'getopt')).toEqual(['output:=json']);
});
