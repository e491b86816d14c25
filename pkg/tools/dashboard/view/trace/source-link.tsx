import type { Step } from '../../../../base/tracing/step.ts';
import type { Store } from '../store.ts';

/**
 * The base URL of this release's source code, such as `https://host/owner/name/blob/COMMIT`, or empty. Set at build
 * time.
 */
declare const sourceAddress: string;

/** Allows line breaks after the slashes of a path. */
const breakable = (path: string) =>
  path.split('/').flatMap((part, i) => (i === 0 ? [part] : ['/', <wbr key={i} />, part]));

/** Shows the file and function of each step, with a link if the build knows its repository. */
export function SourceLink({ store, steps }: { readonly store: Store; readonly steps: readonly Step[] }) {
  const places = [...new Set(steps.map(({ source }) => source))];
  if (places.length === 0)
    return (
      <p class="note">
        {store.t({
          en: 'This component does not report a source location.',
          ko: '이 컴포넌트는 소스 위치를 보고하지 않습니다.',
        })}
      </p>
    );
  return (
    <>
      {places.map((index) => {
        const [file = '', name = ''] = index.split('#');
        const text = [<code key="file">{breakable(file)}</code>, <code key="name">{name}</code>];
        return sourceAddress === '' ? (
          <p key={index}>{text}</p>
        ) : (
          <a key={index} href={`${sourceAddress}/${file}`} target="_blank" rel="noreferrer">
            {text}
          </a>
        );
      })}
    </>
  );
}
