<script setup lang="ts">
/** A transfer across two shards whose caller stops, step by step. */
import RadioGroup from '../widgets/RadioGroup.vue';
import StepButtons from '../widgets/StepButtons.vue';
import WidgetFrame from '../widgets/WidgetFrame.vue';
import TransferPicture from './TransferPicture.vue';
import { useTransfer } from './use-transfer.ts';

const { stop, step, lastStep, frame, caption } = useTransfer();
</script>

<template>
  <WidgetFrame :status="caption">
    <TransferPicture :frame="frame" />
    <template #controls>
      <StepButtons v-model="step" :last="lastStep" />
      <RadioGroup v-model="stop" label="Caller stops" :values="['before commit', 'after commit']" />
    </template>
  </WidgetFrame>
</template>
