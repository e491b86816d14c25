import type { Step } from '../../../base/step.ts';
import type { Store } from '../store.ts';

/** The address of this release's sources, `https://host/owner/name/blob/COMMIT`, or empty: set when the page is built. */
declare const sourceAddress: string;

/** A long path breaks behind its slashes. */
const breakable = (path: string) =>
  path.split('/').flatMap((part, i) => (i === 0 ? [part] : ['/', <wbr key={i} />, part]));

/** `pkg/scheduler/cycle.ts#scheduleOne`: file and function, and a link to them where the release knows its repository. */
export function SourceLink({ store, steps }: { readonly store: Store; readonly steps: readonly Step[] }) {
  const places = [...new Set(steps.map(({ source }) => source))];
  if (places.length === 0)
    return (
      <p class="note">
        {store.t({
          en: 'This process does not name its function.',
          ko: '이 프로세스는 함수 이름을 알려 주지 않습니다.',
        })}
      </p>
    );
  return (
    <>
      {places.map((place) => {
        const [file = '', name = ''] = place.split('#');
        const text = [<code key="file">{breakable(file)}</code>, <code key="name">{name}</code>];
        return sourceAddress === '' ? (
          <p key={place}>{text}</p>
        ) : (
          <a key={place} href={`${sourceAddress}/${file}`} target="_blank" rel="noreferrer">
            {text}
          </a>
        );
      })}
    </>
  );
}
