import type { Dice } from './dice.ts';

export type CelType = 'bool' | 'int' | 'double' | 'string' | 'list' | 'map';

/** The expressions of each type that depend on where the generated one is used, such as `self`. */
export type Variables = Readonly<Partial<Record<CelType, readonly string[]>>>;

const alternatives = (text: string): readonly string[] => text.trim().split(/\s+;\s+/);

const literals: Readonly<Record<CelType, readonly string[]>> = {
  bool: alternatives('true ; false'),
  int: alternatives('0 ; 1 ; -1 ; 3 ; 9223372036854775807'),
  double: alternatives('0.0 ; 2.5 ; 1e21 ; -0.1'),
  string: alternatives(`'' ; 'a' ; 'é😀' ; '10' ; '1.5Gi' ; '1h30m' ; '192.0.2.1' ; '1.2.3' ; '2021-02-03T04:05:06Z' ;
    'https://example.test:1/a%20b?c=d' ; ' A,b '`),
  list: alternatives('[1, 2] ; [3, 1, 3]'),
  map: alternatives("{'a': 1}"),
};

/** `$int` stands for an expression of that type. */
const operations: Readonly<Record<CelType, readonly string[]>> = {
  bool: alternatives(`$int < $int ; $int == $int ; $double >= $int ; $string == $string ; $string < $string ;
    $bool && $bool ; $bool || $bool ; !($bool) ; $int in $list ; $string in $map ; $list == $list ;
    $string.startsWith($string) ; $string.contains($string) ; $string.matches('^[a-c]+$') ; $list.all(x, x > $int) ;
    $list.exists_one(x, $bool) ; $map.all(k, v, v < $int) ; $list.isSorted() ; sets.contains($list, $list) ;
    isQuantity($string) ; isURL($string) ; isIP($string) ; isCIDR($string) ; isSemver($string) ;
    cidr('192.0.2.0/24').containsIP($string) ; format.dns1123Label().validate($string).hasValue() ;
    duration($string) > duration('1s') ; quantity($string).isInteger() ; type($int) == int ; dyn($int) == $string`),
  int: alternatives(`$int + $int ; $int * $int ; $int / $int ; $int % $int ; -($int) ; size($string) ; size($list) ;
    int($double) ; int($string) ; int(uint($int)) ; $list[$int] ; $map[$string] ; $list.sum() ; $list.min() ;
    $list.indexOf($int) ; $string.indexOf($string) ; $string.lastIndexOf($string, $int) ; $bool ? $int : $int ;
    $map[?$string].orValue($int) ; quantity($string).asInteger() ; timestamp($string).getDayOfWeek() ;
    duration($string).getMinutes() ; ip($string).family() ; semver($string, true).major()`),
  double: alternatives(`$double / $double ; $double * $double ; double($int) ; double($string) ;
    quantity($string).asApproximateFloat()`),
  string: alternatives(`$string + $string ; string($int) ; string($double) ; string($bool) ; $string.lowerAscii() ;
    $string.trim() ; $string.substring($int) ; $string.charAt($int) ; $string.replace($string, $string) ;
    $string.split($string).join('-') ; $string.find('[0-9]+') ; strings.quote($string) ; '%s %d'.format([$list, $int]) ;
    '%.2f %e'.format([$double, $double]) ; '%s'.format([$map]) ; url($string).getEscapedPath() ;
    string(duration($string)) ; string(timestamp($string) + duration('1h')) ; string(bytes($string))`),
  list: alternatives(`[$int] ; $list + $list ; $list.map(x, x + $int) ; $list.filter(x, x > $int) ; $list.sort() ;
    [$int, $int] ; $list.transformList(i, v, i + v)`),
  map: alternatives('{$string: $int} ; $map.transformMap(k, v, v + $int)'),
};

/** Returns a CEL expression of this type. */
export function expression(dice: Dice, type: CelType, variables: Variables, depth = 2): string {
  if (depth === 0 || dice.chance(0.15)) return dice.pick((dice.chance(0.7) && variables[type]) || literals[type]);
  const operand = (_: string, name: string): string => expression(dice, name as CelType, variables, depth - 1);
  return `(${dice.pick(operations[type]).replace(/\$([a-z]+)/g, operand)})`;
}
