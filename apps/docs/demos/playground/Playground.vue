<script setup lang="ts">
/** The playground. Each slot is a preset: a code block of `index.md`. No code runs until the reader starts the cluster. */
import { computed, nextTick, onMounted, reactive, ref, shallowRef, useSlots, watch } from 'vue';
import CodePanel from '../../runner/CodePanel.vue';
import { DAMAGED_LINK, type SharedProgram } from '../../runner/link.ts';
import { load, save } from '../../runner/storage.ts';
import { useLink } from '../../runner/use-link.ts';
import { counted, number } from '../kit/format.ts';
import SpeedSelect from '../kit/SpeedSelect.vue';
import { useKeptFocus } from '../kit/use-kept-focus.ts';
import CallForm from './CallForm.vue';
import CostTable from './CostTable.vue';
import MemberCard from './MemberCard.vue';
import { type Call, LATENCY_MS, type Member, type Operation, PROTOCOLS, type ProtocolName } from './model.ts';
import NetworkPicture from './NetworkPicture.vue';
import { narrate } from './narration.ts';
import { useCluster } from './use-cluster.ts';
import './playground.css';

const MAX_SENTENCE_LENGTH = 400;

const { view, failure, history, isRunning, isStuck, isPaused, speed, stepMs, start, stop, act } = useCluster();
const presets = Object.keys(useSlots());
const preset = ref(presets[0]!);
const protocol = ref<ProtocolName>('Raft');
const code = ref('');
const typedArguments = reactive(new Map<string, string>());
const startedCode = ref('');
const returnedCalls = shallowRef<Partial<Record<ProtocolName, readonly Call[]>>>({});
const isLinkDamaged = ref(false);
const root = ref<HTMLElement>();
const stage = ref<HTMLElement>();
const panel = ref<InstanceType<typeof CodePanel>>();

const isEdited = computed(() => isRunning.value && code.value !== startedCode.value);
const leaderTitle = computed(() => PROTOCOLS[protocol.value].leaderTitle);
const members = computed<readonly Member[]>(
  () =>
    view.value?.members ??
    PROTOCOLS[protocol.value].members.map((id) => ({
      id,
      status: 'up',
      isLeader: false,
      isLying: false,
      state: '',
      agreement: 'agrees',
    })),
);
const sentence = computed(() => {
  if (failure.value) return `${failure.value.line ? `Line ${failure.value.line}: ` : ''}${failure.value.text}`;
  if (isStuck.value)
    return `${view.value ? 'The code does not return' : 'Still starting'}. If the code has an endless loop, press Stop.`;
  if (isEdited.value) return 'The cluster still runs the earlier code. Press “Run new code” to start a new cluster.';
  if (view.value) return narrate(view.value, protocol.value);
  if (isRunning.value) return 'Starting the cluster …';
  if (isLinkDamaged.value) return DAMAGED_LINK;
  return 'Choose a service or write your own, and start the cluster.';
});

const keyOf = ({ name, parameters, example }: Operation): string => JSON.stringify([name, parameters, example]);
const argumentsOf = (operation: Operation): string => typedArguments.get(keyOf(operation)) ?? operation.example;
const describe = ({ text, outcome, result }: Call): string =>
  outcome === 'pending' ? `${text} …` : `${text} → ${result}`;

function run(): void {
  if (code.value !== startedCode.value) returnedCalls.value = {};
  startedCode.value = code.value;
  isLinkDamaged.value = false;
  start(code.value, protocol.value);
}

function runAndShow(): void {
  run();
  stage.value!.scrollIntoView({ block: 'nearest' });
}

/** Selects a preset and a protocol, and returns whether both exist. */
function select(presetName: string, protocolName: string): boolean {
  if (!presets.includes(presetName) || !Object.hasOwn(PROTOCOLS, protocolName)) return false;
  preset.value = presetName;
  protocol.value = protocolName as ProtocolName;
  return true;
}

async function openLink(shared: SharedProgram | null): Promise<void> {
  stop();
  isLinkDamaged.value = !select(shared?.fields['block'] ?? presets[0]!, shared?.fields['protocol'] ?? '');
  if (shared === null || isLinkDamaged.value) return;

  await nextTick(); // Another preset has another editor.
  panel.value?.editor?.showFromLink(shared.blocks[0]!);
}

watch(preset, stop);
watch(protocol, () => {
  if (isRunning.value) run();
});
watch(view, (current) => {
  const returned = current?.calls.filter(({ cost }) => cost) ?? [];
  if (returned.length > 0) returnedCalls.value = { ...returnedCalls.value, [protocol.value]: returned };
});
watch([preset, protocol], () => {
  save('playground:preset', preset.value);
  save('playground:protocol', protocol.value);
});
onMounted(() => select(load('playground:preset') ?? '', load('playground:protocol') ?? ''));
useLink(openLink);
useKeptFocus(root, isRunning);
</script>

<template>
  <section ref="root" class="kit play" aria-label="Playground">
    <div class="kit-now">
      <div class="kit-time">
        <button
          type="button"
          class="kit-button play-start"
          :class="{ next: !isRunning || isEdited }"
          @click="runAndShow"
          >{{
            isEdited ? 'Run new code' : isRunning ? 'Start over' : 'Start cluster'
          }}</button
        >
        <button type="button" class="kit-button" :disabled="!isRunning" @click="stop">Stop</button>
        <button type="button" class="kit-button" :disabled="!view" @click="isPaused = !isPaused">{{
          isPaused ? 'Resume' : 'Pause'
        }}</button>
        <SpeedSelect v-model="speed" />
      </div>
      <div class="kit-now-text"
        ><p class="kit-sentence" :class="{ 'kit-error': failure }" role="status">{{
          sentence.slice(0, MAX_SENTENCE_LENGTH)
        }}</p></div
      >
    </div>
    <div class="kit-two">
      <div>
        <div class="play-heading">
          <h2 class="kit-h">Service</h2>
          <div class="kit-choices" role="radiogroup" aria-label="Preset">
            <!-- biome-ignore format: wrapping would change the rendered spaces -->
            <label v-for="name in presets" :key="name"><input v-model="preset" type="radio" name="play-preset" :value="name" />{{ name.replace('-', ' ') }}</label>
          </div>
        </div>
        <CodePanel
          :id="`playground/${preset}`"
          :key="preset"
          ref="panel"
          class="play-code"
          :link-fields="{ block: preset, protocol }"
          @change="code = $event"
          @run="run"
        >
          <slot :name="preset" />
        </CodePanel>
      </div>
      <div ref="stage" class="play-stage">
        <div class="play-heading">
          <h2 class="kit-h">Cluster</h2>
          <div class="kit-choices" role="radiogroup" aria-label="Protocol">
            <label v-for="(_, name) in PROTOCOLS" :key="name"
              ><input v-model="protocol" type="radio" name="play-protocol" :value="name" />{{ name }}</label
            >
          </div>
        </div>
        <div class="play-calls">
          <CallForm
            v-for="(operation, i) in view?.operations"
            :key="i"
            :operation="operation"
            :model-value="argumentsOf(operation)"
            @update:model-value="typedArguments.set(keyOf(operation), $event)"
            @call="
              act({ type: 'call', name: operation.name, isQuery: operation.isQuery, args: argumentsOf(operation) })
            "
          />
          <p v-if="!view" class="kit-quiet">The service’s commands appear here once the cluster runs.</p>
        </div>
        <p class="play-result" :data-outcome="view?.calls.at(-1)?.outcome" role="status">{{
          view?.calls.length ? describe(view.calls.at(-1)!) : ''
        }}</p>
        <NetworkPicture
          :members="members"
          :view="view"
          :leader-title="leaderTitle"
          :step-ms="stepMs"
          @toggle="act({ type: 'toggle-link', link: $event })"
        />
        <ul class="play-members" aria-label="The members’ states">
          <MemberCard
            v-for="member in members"
            :key="member.id"
            :member="member"
            :leader-title="leaderTitle"
            :can-lie="protocol === 'PBFT'"
            :disabled="!view"
            @act="act"
          />
        </ul>
        <template v-if="view?.log.length">
          <h3 class="kit-h play-log-heading"
            >Log <small>Console output and the members’ errors, newest first</small></h3
          >
          <div class="play-list" role="group" aria-label="Log" tabindex="0">{{
            view.log.toReversed().join('\n\n')
          }}</div>
        </template>
      </div>
    </div>
    <div class="kit-two kit-part">
      <div>
        <h2 class="kit-h">Costs <small>Make the same call on each protocol, before any fault.</small></h2>
        <CostTable :calls="returnedCalls" :current="protocol" />
        <p class="kit-quiet"
          >A message takes {{ LATENCY_MS }} ms. Disks and signatures take no time, and heartbeats are not counted.</p
        >
      </div>
      <div>
        <h2 class="kit-h">Calls <small>Newest first</small></h2>
        <div class="play-list" role="group" aria-label="Calls" tabindex="0">{{
          view?.calls.map(describe).reverse().join('\n') || 'None yet.'
        }}</div>
        <h2 class="kit-h play-log-heading">Messages <small>Newest first</small></h2>
        <div class="play-list" role="group" aria-label="Messages" tabindex="0">
          <div v-for="({ timeMs, from, to, name, bytes, isLost }, i) in history" :key="i"
            >{{ number(timeMs) }} ms: {{ from }} → {{ to }} <b>{{ name }}</b>, {{ counted(bytes, 'byte') }}
            {{ isLost ? ', lost' : '' }}</div
          >
          <template v-if="history.length === 0">None yet.</template>
        </div>
      </div>
    </div>
  </section>
</template>
