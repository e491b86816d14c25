import { readFileSync } from 'node:fs';
import path from 'node:path';
import { collect, readAnswers, type Answers } from '../../upstream/permissions/verdict-table.ts';
import { discover } from '../../upstream/permissions/discovery.ts';
import { KnownCounts } from '../../upstream/known-difference.ts';
import { knownDifference, knownDifferences } from '../../upstream/permissions/known-differences.ts';
import { expectedFor, type World } from '../../upstream/permissions/model.ts';
import { TestServer } from '../../upstream/permissions/test-server.ts';
import {
  formNames,
  forms,
  isSent,
  placesFor,
  sentFor,
  type FormName,
  type Place,
} from '../../upstream/permissions/requests.ts';
import { requesters, identityOf } from '../../upstream/permissions/users.ts';
import { verdictOf, type Verdict } from '../../upstream/permissions/verdict.ts';

const server = new TestServer();
let world: World;
let places: readonly Place[];
let answers: Answers;

interface Items<T> {
  readonly items: readonly T[];
}

async function readWorld(): Promise<World> {
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  type Role = { readonly metadata: { readonly name: string }; readonly rules?: World['bindings'] };
  const [roles, everywhere, inNamespaces] = await Promise.all([
    server.read(`${rbac}/clusterroles`) as Promise<Items<Role>>,
    server.read(`${rbac}/clusterrolebindings`) as Promise<Items<World['bindings'][number]>>,
    server.read(`${rbac}/rolebindings`) as Promise<Items<World['bindings'][number]>>,
  ]);
  return {
    resources: await discover((url) => server.read(url)),
    roles: new Map(roles.items.map(({ metadata, rules = [] }) => [metadata.name, rules])) as unknown as World['roles'],
    bindings: [...everywhere.items, ...inNamespaces.items],
  };
}

beforeAll(async () => {
  // Most responses are errors, and their stack traces are not needed.
  Error.stackTraceLimit = 0;
  await server.start();
  world = await readWorld();
  places = placesFor(world.resources);
  answers = await collect(
    places,
    async (place, form, requester) => {
      const sent = sentFor(place, form);
      const { status, text } = await server.send(sent, requesters[requester] as (typeof requesters)[number]);
      return verdictOf(sent.method, status, text);
    },
    1,
  );
}, 600_000);

afterAll(async () => {
  Error.stackTraceLimit = 10;
  await server.stop();
});

const knownCounts = new KnownCounts();

function isKnown(place: Place, form: FormName, upstream: string, coxswain: string): boolean {
  const reason = knownDifference(place, form, upstream, coxswain);
  if (reason !== undefined) knownCounts.add(reason);
  return reason !== undefined;
}

/** Calls `check` for every request that was sent, and returns the mismatches. */
function complaints(
  check: (place: Place, form: FormName, requester: number, verdict: Verdict) => string | undefined,
): readonly string[] {
  return places.flatMap((place) =>
    formNames.flatMap((form) =>
      requesters.flatMap(({ as }, requester) => {
        if (!isSent(place, form, requester, requesters.length)) return [];
        const verdict = answers.get(place.path)?.[form][requester] as Verdict;
        const complaint = check(place, form, requester, verdict);
        return complaint === undefined ? [] : [`${as}: ${form} ${place.path}: ${verdict} instead of ${complaint}`];
      }),
    ),
  );
}

test("every path follows upstream's rules for every user", () => {
  const wrong = complaints((place, form, requester, verdict) => {
    const creates = answers.get(place.path)?.[form].at(-1) === 'c';
    const expected = expectedFor(
      world,
      place,
      forms[form],
      identityOf(requesters[requester] as (typeof requesters)[number]),
      creates,
    );
    return verdict === expected || isKnown(place, form, expected, verdict) ? undefined : expected;
  });
  expect(wrong).toEqual([]);
});

test('verdicts match kube-apiserver 1.34.3, except for the listed differences', () => {
  const recorded = readAnswers(
    readFileSync(path.join(__dirname, '../../upstream/permissions/recorded-1.34.3.txt'), 'utf8'),
  );
  const plain = (verdict: string): string => verdict.replace('c', 'a');
  let compared = 0;
  const wrong = complaints((place, form, requester, verdict) => {
    const real = recorded.get(place.path)?.[form][requester];
    if (real === undefined || real === '-') return undefined;
    compared++;
    const isSame = plain(real) === plain(verdict);
    return isSame || isKnown(place, form, plain(real), plain(verdict)) ? undefined : real;
  });
  expect(wrong).toEqual([]);
  expect(compared).toBeGreaterThan(40_000);
});

test('the comparisons above have met every known difference', () => {
  expect(knownCounts.unmet(knownDifferences)).toEqual([]);
});
