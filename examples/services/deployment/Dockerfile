FROM node:26-slim
WORKDIR /app
COPY package.json package-lock.json ./
COPY vendor vendor
RUN npm ci --omit=dev && mkdir /data && chown node /data
COPY *.mjs backup.sh restore.sh ./
# For the dsys command.
ENV PATH=/app/node_modules/.bin:$PATH
ENV DATA_DIR=/data
ENV ADMIN=[::]:9001
ENV GATE=[::]:9002
# The image's user "node".
USER 1000
VOLUME /data
EXPOSE 7000 9001 9002
HEALTHCHECK --interval=10s --timeout=3s CMD ["node", "-e", "fetch('http://127.0.0.1:7000/live').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
# In exec form, because a shell would not forward SIGTERM.
ENTRYPOINT ["node", "member.mjs"]
