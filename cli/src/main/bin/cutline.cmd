@echo off
rem Runs Cutline on Windows. On other systems, find-jdk.sh and launch.sh do this.
setlocal DisableDelayedExpansion
set "cutline_minimum=25"

set "cutline_java="
set "cutline_newest=0"
set "cutline_found=none"
set cutline_home="%JAVA_HOME%"
set "cutline_home=%cutline_home:"=%"
call :consider
for %%j in (java.exe) do set "cutline_home=%%~$PATH:j"
if defined cutline_home for %%h in ("%cutline_home%\..\..") do set "cutline_home=%%~fh"
call :consider
for /d %%v in ("%ProgramFiles%\*" "%USERPROFILE%\.jdks") do (
  for /d %%h in ("%%~v\*") do (
    set "cutline_home=%%~h"
    call :consider
  )
)
if defined cutline_java goto run
for %%f in ("%cutline_found%") do echo cutline: needs Java %cutline_minimum% or later, but found %%~f: get one from https://adoptium.net, or set JAVA_HOME 1>&2
exit /b 1

rem Selects the Java in cutline_home if it is new enough and none is selected yet. Otherwise,
rem describes the newest Java so far in cutline_found.
:consider
if defined cutline_java exit /b
if not defined cutline_home exit /b
if not exist "%cutline_home%\bin\java.exe" exit /b
if not exist "%cutline_home%\release" exit /b
set "cutline_version=0"
for /f "usebackq tokens=1,2 delims==" %%a in ("%cutline_home%\release") do if "%%a"=="JAVA_VERSION" set "cutline_version=%%~b"
if "%cutline_version:~0,2%"=="1." set "cutline_version=%cutline_version:~2%"
for /f "delims=.-+" %%n in ("%cutline_version%") do set "cutline_version=%%n"
if %cutline_version% geq %cutline_minimum% set "cutline_java=%cutline_home%\bin\java.exe"
if %cutline_version% leq %cutline_newest% exit /b
set "cutline_newest=%cutline_version%"
set "cutline_found=Java %cutline_version% at %cutline_home%"
exit /b

:run
rem The JVM refuses to start with two collectors, so we choose one only if the user has set no options.
set "cutline_defaults=-XX:+ExitOnOutOfMemoryError -XX:+UseSerialGC"
for %%v in (JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS CUTLINE_JAVA_OPTS _JAVA_OPTIONS) do if defined %%v set "cutline_defaults=-XX:+ExitOnOutOfMemoryError"
"%cutline_java%" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %cutline_defaults% %CUTLINE_JAVA_OPTS% -jar "%~dp0..\lib\cutline.jar" %*
exit /b %errorlevel%
