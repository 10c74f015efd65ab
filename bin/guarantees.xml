<?xml version="1.0" encoding="UTF-8"?>
<!-- Adds the text of docs/spec.md to a module's Javadoc, if its sources link to guarantees.html. Each rule's id is an
     anchor. The profile "release" runs this Ant file, and sets "sources" and "javadoc" to the two directories. -->
<project name="guarantees" default="page">
  <dirname property="bin" file="${ant.file.guarantees}" />
  <condition property="linked">
    <resourcecount when="greater" count="0">
      <fileset dir="${sources}" erroronmissingdir="false">
        <contains text="/guarantees.html" encoding="UTF-8" />
      </fileset>
    </resourcecount>
  </condition>

  <target name="page" if="linked">
    <concat destfile="${javadoc}/guarantees.html" encoding="UTF-8" outputencoding="UTF-8">
      <header filtering="false"><![CDATA[<!doctype html><html lang="en"><meta charset="utf-8"><title>Guarantees</title>
<pre style="white-space: pre-wrap">]]></header>
      <file file="${bin}/../docs/spec.md" />
      <footer filtering="false"><![CDATA[</pre>]]></footer>
      <filterchain>
        <tokenfilter>
          <filetokenizer />
          <!-- The manual's other pages are not in the jar, so a link keeps only its text. -->
          <replaceregex pattern="\[([^\]]+)\]\([^)]*\)" replace="\1" flags="g" />
          <replaceregex pattern="&lt;a id=[^>]*>&lt;/a>\s*" replace="" flags="g" />
          <replacestring from="&amp;" to="&amp;amp;" />
          <replacestring from="&lt;" to="&amp;lt;" />
          <replaceregex pattern="^(### |- \*\*)([A-Z]-\d+)(?=\*\*| [A-Z`])" replace="\1&lt;a id='\2'>\2&lt;/a>" flags="gm" />
          <replaceregex pattern="^#+ (.*)" replace="&lt;b>\1&lt;/b>" flags="gm" />
          <replaceregex pattern="\*\*([^*]+)\*\*" replace="&lt;b>\1&lt;/b>" flags="g" />
        </tokenfilter>
      </filterchain>
    </concat>
  </target>
</project>
