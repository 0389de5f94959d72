import { testCluster } from '@dsys/raft/service-testing';

const cluster = await testCluster({
  state: [],
  commands: { append: (list, word) => list.push(word) },
});
const nodes = ['n1', 'n2', 'n3'].map((id) => cluster.member(id));
console.log(nodes.filter((node) => node.leader === node.id).length, 'leader'); // → 1 leader
await nodes[0].call.append('one');
const wordsOn = (node) => node.read((list) => list.join(' '));
console.log(await wordsOn(nodes[2])); // → one
const leader = nodes.find((node) => node.leader === node.id);
const others = nodes.filter((node) => node !== leader);
cluster.partition(leader.id);

const isolatedRead = leader.read((list) => list.length, { timeoutMs: 200 });
console.log(await isolatedRead.catch((error) => error.name)); // → NotApplied
await others[0].call.append('two'); // Waits for the election.

cluster.heal();
console.log(await wordsOn(leader)); // → one two
await nodes[0].snapshot();
const restarted = await cluster.restart('n1'); // Loads the snapshot.
console.log(await wordsOn(restarted)); // → one two

await cluster.close();
