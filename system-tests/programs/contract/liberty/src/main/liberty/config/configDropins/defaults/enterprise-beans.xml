<?xml version="1.0" encoding="UTF-8"?>
<server>
  <featureManager>
    <feature>enterpriseBeansLite</feature>
  </featureManager>
</server>
