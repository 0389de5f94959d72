<script setup lang="ts">
/** The page of CAP: wires the pure parts to the kit's frame. */
import { shallowRef } from 'vue';
import CollapsibleSection from '../kit/CollapsibleSection.vue';
import DemoFrame from '../kit/DemoFrame.vue';
import GoalList from '../kit/GoalList.vue';
import { useRun } from '../kit/use-run.ts';
import MessageList from '../replicas/MessageList.vue';
import { useEagerPlay } from '../replicas/use-eager-play.ts';
import Answers from './Answers.vue';
import './cap.css';
import { codeFor } from './code.ts';
import { capDemo, rules } from './demo.ts';
import Picture from './Picture.vue';

const run = useRun(shallowRef(capDemo));
const play = useEagerPlay(run, rules);
const SLIDERS = [
  { name: 'r', title: 'R', does: 'A read waits for' },
  { name: 'w', title: 'W', does: 'A write waits for' },
] as const;
function move(name: 'r' | 'w', event: Event): void {
  const { r, w } = run.state.value;
  run.act({ type: 'quorums', ...{ r, w }, [name]: Number((event.target as HTMLInputElement).value) });
}
</script>

<template>
  <DemoFrame :demo="capDemo" :run="run" :play="play" :code="codeFor(run.state.value)">
    <div class="cap-two">
      <div>
        <Picture :state="run.state.value" :action="run.action.value" :speed="play.speed.value" @act="run.act($event)" />
        <div class="cap-sliders" role="group" aria-label="Quorum store settings">
          <label v-for="{ name, title, does } in SLIDERS" :key="name">
            <!-- biome-ignore format: wrapping would change the rendered spaces -->
            <span><b>{{ title }} = {{ run.state.value[name] }}</b> <small>{{ does }} {{ run.state.value[name] }} of 3 copies.</small></span>
            <input
              type="range"
              min="1"
              max="3"
              :value="run.state.value[name]"
              :aria-label="`${title}, the copies that ${does.toLowerCase()}`"
              @input="move(name, $event)"
            />
          </label>
        </div>
      </div>
      <div>
        <Answers :state="run.state.value" />
        <GoalList :goals="capDemo.goals" :run="run" />
        <CollapsibleSection class="cap-messages" title="Messages of this event">
          <p><b>Quorum store</b></p>
          <MessageList :rounds="run.state.value.views.quorum.rounds" />
          <p><b>Raft</b>, without heartbeats</p>
          <MessageList :rounds="run.state.value.views.raft.rounds" />
        </CollapsibleSection>
      </div>
    </div>
  </DemoFrame>
</template>
