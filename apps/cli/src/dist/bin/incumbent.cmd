@echo off
rem Runs the Incumbent command line on Windows. Requires Java 25 or later.
rem
rem   INCUMBENT_JAVA          the java.exe to use; default: JAVA_HOME, then the PATH
rem   INCUMBENT_JAVA_OPTIONS  options for this JVM only
setlocal DisableDelayedExpansion

set "incumbent_jar=%~dp0..\lib\incumbent.jar"
if not exist "%incumbent_jar%" goto no_jar

set "incumbent_exe=%INCUMBENT_JAVA%"
if not defined incumbent_exe if exist "%JAVA_HOME%\bin\java.exe" set "incumbent_exe=%JAVA_HOME%\bin\java.exe"
if not defined incumbent_exe set "incumbent_exe=java.exe"

rem It names no collector, which would conflict with one in JAVA_TOOL_OPTIONS.
"%incumbent_exe%" -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1 %INCUMBENT_JAVA_OPTIONS% -cp "%incumbent_jar%" dev.incumbent.cli.Main %*
rem 9009 is the code of a program that was not found.
if %ERRORLEVEL% equ 9009 goto no_java
exit /b %ERRORLEVEL%

:no_jar
>&2 echo incumbent: cannot read "%incumbent_jar%". Unpack the whole distribution, and add its bin directory to the PATH.
exit /b 2

:no_java
>&2 echo incumbent: Java was not found. Install Java 25 or later, and set JAVA_HOME.
exit /b 2
