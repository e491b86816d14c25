import { useEffect, useRef } from 'preact/hooks';
import { partsOf, type ObjectId } from '../../../history/change.ts';
import type { LogLine } from '../../model/log-buffer.ts';
import { firstLinesOfRestarts, splitAtMatches, stripAnsi } from '../../model/log-view.ts';
import { formatTime } from '../format-time.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';

/** Within this distance of the bottom, the list scrolls to new lines. */
const nearEndPixels = 40;

/** Returns the last segment of a pod's name, which distinguishes the pods of one workload. */
export const podSuffix = (id: ObjectId): string => partsOf(id).name.split('-').at(-1) ?? '';

interface LogLinesProps {
  readonly store: Store;
  readonly lines: readonly LogLine[];
  readonly wanted: string;
  readonly hueOf: (pod: ObjectId) => string;
  readonly severalContainers: boolean;
}

interface LineProps extends Omit<LogLinesProps, 'lines'> {
  readonly line: LogLine;
}

function Line({ store, line: { at, source, text }, wanted, hueOf, severalContainers }: LineProps) {
  return (
    <li style={{ '--hue': hueOf(source.pod) }}>
      <button
        title={store.t({ en: 'Show the cluster at this time', ko: '이 시점의 클러스터 보기' })}
        onClick={() => store.update({ time: at, playing: false })}
      >
        <time>{formatTime(at, 3)}</time>
      </button>
      <b title={partsOf(source.pod).name}>
        {podSuffix(source.pod)}
        {severalContainers && <small> {source.container}</small>}
      </b>
      <span>
        {splitAtMatches(stripAnsi(text), wanted).map((piece, index) =>
          index % 2 === 1 ? <mark key={index}>{piece}</mark> : piece,
        )}
      </span>
    </li>
  );
}

function RestartDivider({ store, line: { source } }: Pick<LineProps, 'store' | 'line'>) {
  const name = `${partsOf(source.pod).name}/${source.container}`;
  return <li class="restart">{store.t({ en: `${name} started again`, ko: `${name} 다시 시작됨` })}</li>;
}

/** Stable keys, so that lines are not rendered again when others are inserted before them. */
const keys = new WeakMap<LogLine, number>();
let lastKey = 0;

function keyOf(line: LogLine): number {
  const key = keys.get(line) ?? (lastKey += 1);
  keys.set(line, key);
  return key;
}

/** Shows log lines with their time and pod. It follows new lines unless the user has scrolled up. */
export function LogLines({ store, lines, wanted, hueOf, severalContainers }: LogLinesProps) {
  const list = useRef<HTMLOListElement>(null);
  const follows = useRef(true);
  const top = useRef(0);
  useEffect(() => {
    if (follows.current && list.current !== null) list.current.scrollTop = list.current.scrollHeight;
  });
  const watchScroll = ({ currentTarget }: { readonly currentTarget: HTMLOListElement }): void => {
    const { scrollHeight, scrollTop, clientHeight } = currentTarget;
    // New lines also increase the distance to the bottom, so only an upward scroll stops following.
    if (scrollHeight - scrollTop - clientHeight < nearEndPixels) follows.current = true;
    else if (scrollTop < top.current) follows.current = false;
    top.current = scrollTop;
  };
  const restarts = firstLinesOfRestarts(lines);
  return (
    <ol
      class="log-lines"
      ref={list}
      onScroll={watchScroll}
      tabIndex={0}
      aria-label={store.t({ en: 'Log lines', ko: '로그 줄' })}
    >
      {lines.map((line) => (
        <Memo
          key={keyOf(line)}
          by={[line, restarts.has(line), hueOf(line.source.pod), wanted, severalContainers, store.state.language]}
        >
          {() => (
            <>
              {restarts.has(line) && <RestartDivider store={store} line={line} />}
              <Line {...{ store, line, wanted, hueOf, severalContainers }} />
            </>
          )}
        </Memo>
      ))}
    </ol>
  );
}
