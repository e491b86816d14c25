import { readRecording, RecordedServer } from '../../../test/integration/diagnosis/recorded-server.ts';
import { ClusterReader } from './client/read-cluster.ts';
import { modelOf } from './model/model.ts';
import { allProblemsOf } from './problems.ts';

test.each(['cases', 'public-1', 'public-3'])(
  'the Korean texts of %s have no unmarked English sentence',
  async (set) => {
    const { cluster, now } = await new ClusterReader(new RecordedServer(readRecording(set))).snapshot(undefined);
    const texts = allProblemsOf(modelOf(cluster), { now }).flatMap(({ sentence, reasoning }) => [sentence, reasoning]);
    const prose = texts.map(({ ko }) => ko.replace(/\[영문 분석: .*\]|`[^`]*`/g, '…'));
    expect(texts).not.toEqual([]);
    expect(prose.filter((one) => !/[가-힣]|^…?$/.test(one) || /(\b[a-z]+ ){4}/.test(one))).toEqual([]);
  },
);
