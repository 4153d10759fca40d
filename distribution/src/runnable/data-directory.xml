<?xml version="1.0" encoding="UTF-8"?>
<server description="For java -jar, which unpacks the server into a directory and deletes other files there">
  <variable name="replicatedlog.data-directory" defaultValue="${user.home}/replicated-log"/>
  <variable name="UNPACKED_DIRECTORY" value="${wlp.install.dir}"/>
</server>
