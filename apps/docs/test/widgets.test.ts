/** The Markdown syntax of widgets, and the scripts whose captions are fixed text. */
import { createMarkdownRenderer, disposeMdItInstance } from 'vitepress';
import { describe, expect, test } from 'vitest';
import { guideWidgets } from '../.vitepress/widgets.ts';
import { DOCS } from '../build/paths.ts';
import { multiPaxosScene } from '../demos/multi-paxos/scene.ts';
import { SCRIPTS as MULTI_PAXOS } from '../demos/multi-paxos/scripts.ts';
import { slotTable } from '../demos/multi-paxos/slots.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { SCRIPTS as PAXOS } from '../demos/paxos/scripts.ts';
import { runScript } from '../demos/player/script.ts';
import { logTable } from '../demos/raft/logs.ts';
import { raftScene } from '../demos/raft/scene.ts';
import { TOPICS } from '../demos/raft/scripts.ts';
import { runSeed } from '../demos/simulation/run-seed.ts';

// VitePress caches one renderer, which test files in the same worker would share.
disposeMdItInstance();
const md = await createMarkdownRenderer(DOCS, { highlight: (code) => code, config: guideWidgets });
disposeMdItInstance();

describe('a widget comment', () => {
  const render = (markdown) => md.render(markdown, { relativePath: 'guide/a.md' });

  test('takes the next paragraph as its caption', () => {
    expect(render('<!-- widget: wal-crash -->\r\nA *log*.\r\n\r\nText.')).toBe(
      '<WidgetFigure name="wal-crash">A <em>log</em>.</WidgetFigure>\n<p>Text.</p>\n',
    );
  });

  test('with an unknown name or without a caption is an error', () => {
    expect(() => render('<!-- widget: none -->\nText.')).toThrow('guide/a.md has the unknown widget "none"');
    expect(() => render('<!-- widget: wal-crash -->\n## Heading')).toThrow('has no caption');
  });
});

describe('the nodes do what the captions claim', () => {
  const labelOf = (scene, { world }, id) => {
    const node = world.nodes.get(id);
    return node.isUp ? (scene.look(node).label ?? scene.look(node).role) : 'down';
  };
  /** A command, with `?` if it is uncommitted, or `#` for a compacted entry. */
  function entryOf(cell) {
    if (cell === 'snapshot') return '#';
    return cell?.text.length === 1 ? cell.text + (cell.isCommitted ? '' : '?') : '';
  }

  test.each([
    ['election', 'one', 3, 'leader, follower, follower'],
    ['election', 'three', 3, 'candidate, candidate, candidate'],
    ['election', 'three', 4, 'follower, leader, follower'],
    ['replication', '0', 3, 'leader a, follower a?, follower a?'],
    ['replication', '1', 3, 'leader a, follower a?, down'],
    ['replication', '2', 2, 'leader a?, down, down'],
    ['failover', 'failover', 4, 'follower ab, follower ab, leader ab'],
    ['partition', 'partition', 3, 'leader a?, leader b, follower b?'],
    ['partition', 'partition', 4, 'follower b, leader b, follower b'],
    ['snapshot', 'snapshot', 3, 'leader ####c, follower abc, follower ####c'],
    ['members', 'members', 1, 'leader, follower, follower, learner'],
    ['members', 'members', 4, 'leader, follower, not a member, follower'],
  ])('Raft %s, case %s, step %i: %s', (topic, name, step, expected) => {
    const { stage } = runScript(raftScene, TOPICS[topic].cases[name])[step];
    const nodes = logTable(stage).rows.map(({ id, cells }) =>
      `${labelOf(raftScene, stage, id)} ${cells.map(entryOf).join('')}`.trim(),
    );
    expect(nodes.join(', ')).toBe(expected);
  });

  test.each([
    ['ballot', 'p1', 'proposer, wants red, wants red, proposing red, proposing red, learned red'],
    ['adoption', 'p2', 'proposer, wants blue, wants blue, proposing red, learned red'],
    ['duel', 'a1', 'promised 1.p1, promised 1.p2, promised 2.p1, promised 2.p1, accepted red'],
  ])('Paxos %s, node %s: %s', (topic, id, expected) => {
    expect(
      runScript(paxosScene, PAXOS[topic])
        .map(({ stage }) => labelOf(paxosScene, stage, id))
        .join(', '),
    ).toBe(expected);
  });

  test.each([
    ['slots', 0, ['', '', 'A', 'AB']],
    ['takeover', 2, ['', '', '', 'A']],
  ])('Multi-Paxos %s: row %i has chosen %j', (topic, row, expected) => {
    const chosenIn = ({ stage }) =>
      slotTable(stage)
        .rows[row].cells.map(({ kind, value }) => (kind === 'chosen' ? value : ''))
        .join('');
    expect(runScript(multiPaxosScene, MULTI_PAXOS[topic]).map(chosenIn)).toEqual(expected);
  });
});

test('only some seeds expose the bug in two-phase commit, and those pass without the bug', () => {
  const failing = [1, 2, 3, 4, 5, 6].filter((seed) => runSeed(seed, true).violation !== null);
  expect(failing.length).toBeGreaterThan(0);
  expect(failing.length).toBeLessThan(6);
  for (const seed of failing) {
    expect(runSeed(seed, true).violation.invariant).toContain('the same outcome');
    expect(runSeed(seed, false).violation).toBeNull();
  }
});
