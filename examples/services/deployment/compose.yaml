# Three members on one machine, to try the image.
x-member: &member
  build: .
  env_file: secret.env
  restart: unless-stopped
  stop_grace_period: 30s
x-settings: &settings
  CLUSTER: guests
  MEMBERS: n1=n1:7000,n2=n2:7000,n3=n3:7000
  CREATE: ${CREATE:-never}
  TRIAL_SECONDS: '60'
  RESTART_DELAY_SECONDS: '600'

services:
  n1: { <<: *member, volumes: ['n1:/data'], environment: { <<: *settings, NODE_ID: n1 } }
  n2: { <<: *member, volumes: ['n2:/data'], environment: { <<: *settings, NODE_ID: n2 } }
  n3: { <<: *member, volumes: ['n3:/data'], environment: { <<: *settings, NODE_ID: n3 } }

volumes: { n1: {}, n2: {}, n3: {} }
